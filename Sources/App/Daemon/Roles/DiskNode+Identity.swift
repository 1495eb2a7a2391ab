import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudSystem

extension DiskNode {
    /// A data directory has the same name and files as an export, and nothing here may touch another node's.
    func requireNoOtherNode() async throws {
        guard await DataDirectory.files.run({ isOfOtherNode }) else { return }
        throw Failure(
            .usage, "\(directory.path) is a node's data directory, not an export",
            hint: "nothing was changed; choose another folder on the disk")
    }

    private var isOfOtherNode: Bool {
        let signs = [directory.ownerKey, directory.catalog, directory.roster, directory.broker, directory.login]
        if signs.contains(where: FileAccess.exists) { return true }
        guard [directory.nodeKey, directory.index].contains(where: FileAccess.exists) else { return false }
        let file = directory.path + "/node.toml"
        // An export that was interrupted before it had its settings.
        if let mark = try? AtomicFile.read(Array(directory.setupMark.utf8), sizeMax: 4096) {
            return !mark.elementsEqual(file.utf8)
        }
        let paths = ConfigurationPaths(home: "/", workingDirectory: "/", isOfMachine: false)
        let found = try? ConfigurationLoader.load(config: file, environment: [:], paths: paths).configuration
        // An export has a file that sets nothing, while a node without an owner's key says so in its own.
        return found?.owner.enabled != true
    }
}
