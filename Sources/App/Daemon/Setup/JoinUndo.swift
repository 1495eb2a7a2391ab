import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudNATS
import QuloudSystem

/// Takes back a join that made a new node, for a recovery that is refused only once its catalog has been read.
package struct JoinUndo: Sendable {
    private let directory: DataDirectory
    private let file: String
    /// What was in the data directory; nil if there was none.
    private let earlier: Set<[UInt8]>?

    /// Before the join. nil if a node is there already.
    package init?(_ configuration: Configuration, configurationFile: String) throws {
        directory = configuration.directory
        file = configurationFile
        guard !directory.hasNode || directory.isSettingUp else { return nil }
        earlier = FileAccess.exists(directory.path) ? Set(try Self.open(directory).names()) : nil
    }

    /// - Parameter configuration: as the join has written it.
    /// - Returns: a warning if the host could not be told.
    package func run(_ joined: Joined, _ configuration: Configuration) async throws -> String? {
        var warning: String?
        // A seat that the phrase had before is its way back into a closed network.
        if joined.isNewcomer {
            do { try await sayFarewell(configuration) } catch {
                warning = "the broker host still lists the node: \(Failure(explaining: error).message)"
            }
        }
        let lock = try DirectoryLock(Array(directory.path.utf8))
        defer { lock.close() }
        _ = try AtomicFile.remove(Array(file.utf8))
        try removeNode()
        return warning
    }

    /// In a folder that has other uses, a new file may be somebody else's.
    private func removeNode() throws {
        guard earlier?.allSatisfy({ $0.elementsEqual("lost+found".utf8) }) ?? true else {
            let own = [directory.nodeKey, directory.login, directory.aliasLogin, directory.authority, directory.roster]
            for path in own { _ = try AtomicFile.remove(Array(path.utf8)) }
            return
        }
        let folder = try Self.open(directory)
        for name in try folder.names() where earlier?.contains(name) != true { try folder.remove(name) }
        if earlier == nil { rmdir(directory.path) }
    }

    private func sayFarewell(_ configuration: Configuration) async throws {
        let identity = try directory.nodeKeys().identity
        let provider = try await NATSProvider.open(configuration, directory: directory, as: identity) { _ in }
        _ = try await provider.askHost(HostMessage(Farewell.encoded))
    }

    private static func open(_ directory: DataDirectory) throws -> FileDescriptor {
        try FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY)
    }
}
