import FoundationEssentials
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudServices
import QuloudSystem

/// `page-login.json`: the hashes of the web UI's password and of its sessions.
struct LoginFile: Sendable {
    private let path: String

    init(_ directory: DataDirectory) { path = directory.path + "/page-login.json" }

    /// Without a readable file, no password works, and only a link from `quloud page` signs in.
    func access(_ logger: Logger) -> Access {
        var credentials = Credentials()
        do {
            if let bytes = try AtomicFile.read(Array(path.utf8), sizeMax: 1 << 20) {
                credentials = try JSONDecoder().decode(Credentials.self, from: Data(bytes))
            }
        } catch {
            logger.tell(
                .pageFailed, "cannot read the web UI's password from \(path); run `quloud page` and set it again",
                [.error: .string(error is DecodingError ? "the file is damaged" : "\(error)")])
        }
        let (time, entropy) = (SystemTime(), SystemEntropy())
        return Access(time, entropy, login: PasswordLogin(credentials, time, entropy) { try write($0) })
    }

    private func write(_ credentials: Credentials) throws {
        do {
            try AtomicFile.write(Array(try JSONEncoder().encode(credentials)), to: Array(path.utf8), permissions: 0o600)
        } catch {
            throw Failure(.failed, "cannot write \(path): \(error)", hint: "check the disk, and free some space")
        }
    }
}

extension DataDirectory {
    var pageCertificate: String { path + "/page.pem" }
    var pageKey: String { path + "/page.key" }
}
