import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem

/// The files that a node has certainly lost. `doctor`, the node's start and `fix` all ask here, and asking changes
/// nothing. A blob directory is never among them, because an unmounted disk looks the same as a dead one.
extension DataDirectory {
    /// Whether a node was set up here, whatever became of its key.
    var hadNode: Bool { !isSettingUp && (hasNode || hasOwner || hasCatalog || hasIndex) }

    var nodeKeyFault: Failure? {
        guard hadNode else { return nil }
        return Self.fault(of: nodeKey) { _ = try SecretFile.node.read(nodeKey) }
    }

    /// A new catalog in the place of a lost one would begin a second history.
    var missingCatalog: Failure? {
        let hadCatalog = FileAccess.exists(catalogMark) || FileAccess.exists(catalogClosed.path)
        guard hadCatalog, !hasCatalog, !isRecovering else { return nil }
        return Failure(.notFound, "\(catalog) is missing", hint: "stop the node and run `quloud fix catalog`")
    }

    /// Reads the header only. Closing the file would drop the locks of a catalog that this process has open.
    var catalogFault: Failure? {
        guard !isRecovering, let file = try? FileDescriptor.open(Array(catalog.utf8), O_RDONLY | O_NONBLOCK) else {
            return missingCatalog
        }
        let header = Array("SQLite format 3\0".utf8)
        guard let start = try? file.read(at: 0, count: header.count), start != header else { return nil }
        return Failure(.failed, "\(catalog) is damaged", hint: "stop the node and run `quloud fix catalog`")
    }

    /// A key with the wrong mode or owner is not lost.
    static func fault(of path: String, read: () throws -> Void) -> Failure? {
        do {
            try read()
            return nil
        } catch let error as KeyFileError where error.kind != .tooLarge {
            return error.kind == .missing ? Failure(.notFound, "\(path) is missing", hint: fixHint) : nil
        } catch {
            return Failure(.wrongKey, Failure(explaining: error).message, hint: fixHint)
        }
    }

    static let fixHint = "stop the node and run `quloud fix`"
}
