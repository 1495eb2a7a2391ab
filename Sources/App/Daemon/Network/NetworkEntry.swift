import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudNATS
import QuloudSystem

/// A way into a network: an invitation or a link.
protocol NetworkEntry: Sendable {
    var address: HostAndPort { get }
    /// How the node reaches the network from now on.
    func overrides(in directory: DataDirectory) -> [ConfigurationOverride]
    /// With the keys of the node in `directory`. What it writes there is of use only together with the configuration.
    /// - Returns: what to call the host.
    func run(in directory: DataDirectory) async throws -> String
}

extension NetworkEntry {
    var url: String { "tls://\(address)" }

    func brokerOverrides(in directory: DataDirectory) -> [ConfigurationOverride] {
        [
            ("fabric.broker", url), ("fabric.ca_file", directory.authority), ("fabric.tls_name", FabricKeys.brokerName),
            ("fabric.nkey_seed_file", directory.login),
        ].map { ConfigurationOverride(key: $0.0, value: $0.1, flag: "join") }
    }

    func shownAuthority() async throws -> [UInt8] {
        do throws(FabricError) { return try await BrokerDoor.authority(at: url) } catch {
            guard error.kind == .unreachable else { throw error }
            throw Failure(
                .fabricUnreachable, error.description,
                hint: "check the address, and that the host's node is running; from outside its LAN, its router must "
                    + "forward TCP port \(address.port) to it")
        }
    }
}

extension NATSSettings {
    /// The library reads a login from a file, which this writes.
    func loggingIn(as keys: NodeKeys, savedIn path: String) throws -> NATSSettings {
        let seed = Array((NKeySeed.text(ofSeed: keys.login) + "\n").utf8)
        if (try? KeyFile.read(Array(path.utf8))) != seed {
            try KeyFile.write(seed, to: Array(path.utf8), replacing: true)
        }
        var settings = self
        settings.credentials = .nkeySeedFile(path)
        settings.inbox = FabricPermissions.inbox(of: keys.id)
        return settings
    }
}
