import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudMembership
import QuloudRuntime
import QuloudServices
import QuloudSystem

extension Node {
    /// Opens a node in a command's own process, for as long as `body` takes.
    static func with<Value: Sendable>(
        _ configuration: Configuration, for purpose: NodeEnvironment.Purpose, logger: Logger,
        _ body: (Node) async throws -> Value
    ) async throws -> Value {
        try configuration.directory.requireNode()
        try configuration.directory.requireUser()
        let hold = try DirectoryHold(configuration.directory, logger: logger)
        defer { hold.close() }
        let node = try Node(configuration, for: purpose, under: hold)
        let supervisor = Supervisor(node.components, settings: configuration, states: node.states, time: SystemTime()) {
            _ in
        }
        do {
            try await node.states.awaitStart()
            // An operation meets the failure of an extension when it uses that one.
            let essential: [ComponentName] = [.broker, .links, .connection, .owner, .hosting]
            // It knows why a stranger's login is refused.
            if configuration.isStranger, let failure = node.states.failures.first(where: { $0.name == .strangers }) {
                throw failure.error
            }
            if let failure = node.states.failures.first(where: { essential.contains($0.name) }) { throw failure.error }
            let value = try await body(node)
            await supervisor.stop()
            return value
        } catch {
            await supervisor.stop()
            throw error
        }
    }

    /// The same for operations. With the broker, it first does what a daemon would have done: it returns to a recovered
    /// host, learns which nodes are gone, and proposes the settings.
    static func withCommand<Value: Sendable>(
        _ configuration: Configuration, withFabric: Bool, logger: Logger,
        _ body: (NodeServices) async throws -> Value
    ) async throws -> Value {
        let isMember = configuration.fabric.broker != .embedded
        var hasOpened = false
        func attempt() async throws -> Value {
            try await with(configuration, for: .command(needsFabric: withFabric), logger: logger) { node in
                hasOpened = true
                guard withFabric else { return try await body(node.services) }
                if isMember { await node.follower.ask() }
                let upkeep = { RecoveryUpkeep(node.owner.value?.service, node.environment) }
                var isOutdated = false
                await upkeep()?.takeLateSettings { isOutdated = true }
                if !isOutdated { await upkeep()?.proposeSettings() }
                let value = try await body(node.services)
                // The command may have been the first to hear from a source of a recovery.
                await upkeep()?.takeLateSettings()
                return value
            }
        }
        do {
            return try await attempt()
        } catch let error as FabricError where !hasOpened && isMember {
            let directory = configuration.directory
            let provider = try await NATSProvider.open(
                configuration, directory: directory, as: try directory.nodeKeys().identity, log: logger.noting)
            guard await provider.returns(after: error) == .admitted else { throw error }
            return try await attempt()
        }
    }
}
