import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudSystem

extension Session {
    /// Root works on a node as the user to whom it belongs, or the node could not use what root leaves in its folder. Starts the program
    /// again then.
    func becomeUserOfNode() throws(Failure) {
        guard ProcessUser.isRoot, let user = userOfNode, user != 0 else { return }
        do {
            try ProcessUser.begin(as: user)
        } catch {
            throw Failure(
                .failed, "cannot switch to the node's user: \(error)",
                hint: "in a container, grant the SETUID and SETGID capabilities")
        }
    }

    /// nil where there is no node, and none of the machine will be made.
    private var userOfNode: UInt32? {
        let named = { (try? existingNode())?.configuration.node.dataDirectory }
        guard let file = try? existingFile(), let usual = ConfigurationPaths.dataDirectory(ofServiceWith: file) else {
            return named().flatMap(ProcessUser.owner)
        }
        // A service can rewrite its own file.
        let (author, directory) = ConfigurationAuthor.of(file, read: named)
        return author.user(dataOwner: ProcessUser.owner(of: directory ?? usual), service: ProcessUser.owner(of: usual))
    }

    /// How the node with this configuration is started; nil in a container, where setup mode goes on as the node.
    func startCommand(for file: String) -> String? {
        if Container.isHere, file == ConfigurationPaths.machineFile { return nil }
        if file == ConfigurationPaths.workerFile { return "systemctl start quloud-worker" }
        if file == ConfigurationPaths.bucketFile { return "systemctl start quloud-bucket" }
        let isInstalled = ["/lib", "/etc"].contains { access($0 + "/systemd/system/quloud.service", F_OK) == 0 }
        let isService = file == ConfigurationPaths.machineFile && isInstalled
        return isService ? "systemctl start quloud" : "quloud node" + flag(for: file)
    }
}
