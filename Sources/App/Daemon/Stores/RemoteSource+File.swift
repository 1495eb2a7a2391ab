import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudS3
import QuloudSystem

extension RemoteSource {
    /// The node's copy of a remote's settings.
    init(_ address: RemoteAddress, file: String) {
        let read: @Sendable () throws -> RemoteSettings = {
            try RemoteSettings(address.remote, copy: BoundedFile.readSecret(file), from: file)
        }
        self.init { () async throws(BlobStoreError) in
            do { return try await DataDirectory.files.run(read) } catch { throw Self.refusal(error) }
        } renew: { old, new in
            // If this fails, rclone still has the tokens, and a login that is refused later says what to do.
            try? await DataDirectory.files.run {
                if try read() == old { try KeyFile.write(new.bytes, to: Array(file.utf8), replacing: true) }
            }
        }
    }

    /// Settings that are not in a file yet.
    init(_ address: RemoteAddress, given: Latest<[UInt8]>) {
        self.init { () throws(BlobStoreError) in
            do { return try RemoteSettings(address.remote, copy: given.value, from: "the configuration") } catch {
                throw Self.refusal(error)
            }
        } renew: { _, new in
            given.set(new.bytes)
        }
    }

    private static func refusal(_ error: any Error) -> BlobStoreError {
        let remedy = "give the node rclone's configuration with `quloud stores edit NAME --credentials FILE`"
        return BlobStoreError(.absent, "\(Failure(explaining: error).message); \(remedy)", cause: .refused)
    }
}
