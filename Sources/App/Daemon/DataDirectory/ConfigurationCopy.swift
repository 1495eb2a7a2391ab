import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudSystem

/// The copy of `node.toml` in the data directory. Unlike the saved settings, it also has the machine's own keys.
struct ConfigurationCopy: Sendable {
    let path: String
    private let directory: DataDirectory

    init(in directory: DataDirectory) {
        self.directory = directory
        path = directory.path + "/node.toml.last"
    }

    /// Call it with a file that the node has just worked with. It blocks.
    func update(from file: String) throws {
        guard directory.hasNode, ProcessUser.owner(of: directory.path) == geteuid() else { return }
        // An editor leaves an empty file on a full disk.
        guard let text = Self.read(file), !text.bytes.isEmpty else { return }
        if let known = Self.read(path), known == text { return }
        try AtomicFile.write(text.bytes, to: Array(path.utf8), permissions: text.mode, replacing: true)
    }

    /// Nil if it cannot be read.
    static func read(_ path: String) -> (bytes: [UInt8], mode: UInt16)? {
        var status = stat()
        guard stat(path, &status) == 0, let bytes = try? BoundedFile.read(path, sizeMax: ConfigurationLoader.sizeMax)
        else { return nil }
        return (bytes, UInt16(status.st_mode & 0o666) | 0o600)
    }

    func update(from file: String, logger: Logger) async {
        do { try await DataDirectory.files.run { try update(from: file) } } catch {
            logger.tellFailure(of: "copying the configuration to \(path)", error)
        }
    }
}
