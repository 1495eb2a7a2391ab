import QuloudCore
import QuloudServices
import QuloudSystem

/// Has a running node begin anew with the configuration as it is by now.
struct Reload: Sendable {
    /// What the node works by.
    let configuration: Configuration
    let load: @Sendable () throws -> Configuration
    /// The configuration with which the node just failed to start, so that it went back to this one.
    var refused: (Configuration, reason: String)?
    /// What it is to work by.
    let next = Promise<Configuration>()

    /// - Throws: what is wrong with the new configuration; the node goes on with the old one then.
    func begin() async throws {
        let new = try load()
        guard new.node.dataDirectory == configuration.node.dataDirectory else {
            throw Failure(
                .usage, "cannot change data_dir while the node is running",
                hint: "stop the node, move the folder, then start it again")
        }
        // A key that was locked since the start would let neither the new configuration start, nor the old one.
        let key = OwnerKeyFile(path: DataDirectory(path: new.node.dataDirectory).ownerKey)
        if new.owner.enabled, await OwnerKeyFile.pool.run({ (try? key.isLocked) == true }) {
            _ = try await key.open(PassphraseSource(new))
        }
        next.fulfil(.success(new))
    }

    /// Compares settings, not bytes, so a new comment is no change.
    var pendingChange: MachineStatus.ConfigurationChange? {
        do {
            let settings = try load().settings
            guard settings != configuration.settings else { return nil }
            return MachineStatus.ConfigurationChange(problem: settings == refused?.0.settings ? refused?.reason : nil)
        } catch {
            return MachineStatus.ConfigurationChange(problem: Failure(explaining: error).message)
        }
    }
}

extension NodeServices {
    /// Has `status` report when the configuration file no longer says what the running node works by.
    mutating func reportChanges(of reload: Reload) {
        machineStatus = { [machineStatus] in
            var status = await machineStatus()
            status.configurationChange = reload.pendingChange
            return status
        }
    }
}
