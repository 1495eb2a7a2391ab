import QuloudCore
import QuloudServices
import QuloudSystem

extension NodeAssembly {
    /// Opens the node for a command where no daemon runs. With the broker, it first does what a daemon would have done:
    /// it returns to a recovered host, learns which nodes are gone, and proposes the settings.
    static func withCommand<Value: Sendable>(
        _ configuration: Configuration, withFabric: Bool, logger: Logger,
        _ body: (NodeServices) async throws -> Value
    ) async throws -> Value {
        var hasOpened = false
        func attempt() async throws -> Value {
            try await with(configuration, for: .command(needsFabric: withFabric), logger: logger) { assembly in
                hasOpened = true
                if withFabric {
                    await Membership(assembly, logger: logger)?.ask()
                    await RecoveryUpkeep(assembly)?.proposeSettings(logger)
                }
                return try await body(assembly.services(isDaemon: false))
            }
        }
        do {
            return try await attempt()
        } catch let error as FabricError where !hasOpened && configuration.fabric.broker != .embedded {
            let directory = DataDirectory(path: configuration.node.dataDirectory)
            let keys = try NodeKeys(secret: SecretFile.node.read(directory.nodeKey))
            let provider = try await NATSProvider.open(
                configuration, directory: directory, as: keys.identity, log: logger.noting)
            guard await provider.returns(after: error) == .admitted else { throw error }
            return try await attempt()
        }
    }
}
