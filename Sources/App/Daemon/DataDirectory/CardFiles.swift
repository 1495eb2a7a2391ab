import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudOwner
import QuloudServices
import QuloudSystem

extension CardFiles {
    private static let pool = BlockingPool(label: "quloud.cards", width: 1)

    /// Nobody but the user of this node can open them, and none takes the place of another file.
    static let onDisk = CardFiles { file in
        token(in: try await pool.run { try BoundedFile.openSecret(file.text) }, named: file)
    } create: { file, fill in
        let draft = try await writing(file) { () throws(Errno) in try AtomicFile.Draft(for: file.bytes) }
        do {
            let card = try await fill(token(in: draft.file, named: file))
            try await writing(file) { () throws(Errno) in try draft.publish(permissions: 0o600, replacing: false) }
            return card
        } catch {
            await pool.run { draft.discard() }
            throw error
        }
    }

    private static func token(in descriptor: FileDescriptor, named file: RawText) -> AuditCardFile {
        AuditCardFile { offset, count in
            do throws(Errno) {
                return try await pool.run { () throws(Errno) in try descriptor.read(at: offset, count: count) }
            } catch {
                throw Failure(
                    .failed, "cannot read \(file.text): \(error.message)", hint: "check the disk that it is on")
            }
        } write: { bytes, offset in
            try await writing(file) { () throws(Errno) in
                try descriptor.write(bytes, from: 0, count: bytes.count, at: offset)
            }
        }
    }

    private static func writing<Value: Sendable>(
        _ file: RawText, _ work: @escaping @Sendable () throws(Errno) -> Value
    ) async throws(Failure) -> Value {
        do {
            return try await pool.run(work)
        } catch {
            guard error.code != EEXIST else {
                throw Failure(.failed, "\(file.text) already exists", hint: "choose another file name")
            }
            let hint =
                error.code == EROFS
                ? "the service may only read most folders; choose a file in its data directory, and move it afterwards"
                : "check that the folder exists, is writable and has free space"
            throw Failure(.failed, "cannot write \(file.text): \(error.message)", hint: hint)
        }
    }
}
