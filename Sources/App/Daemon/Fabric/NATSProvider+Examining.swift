import QuloudCore
import QuloudNATS
import QuloudServices

extension NATSProvider {
    /// Looks at the broker that the configuration names, and changes nothing there.
    /// - Parameter isRunning: the node of this data directory runs, and with it a broker of its own.
    static func examine(
        _ configuration: Configuration, directory: DataDirectory, isRunning: Bool
    ) async -> [Finding] {
        do {
            switch configuration.fabric.broker {
            case .urls(let urls):
                var settings = try settings(urls, configuration.fabric)
                if let secret = try? SecretFile.node.read(directory.nodeKey), let keys = try? NodeKeys(secret: secret) {
                    settings.inbox = FabricPermissions.inbox(of: keys.id)
                }
                return await examine(settings)
            case .embedded:
                let server = try await ServerBinary.find(
                    configured: configuration.broker.server.isEmpty ? nil : configuration.broker.server)
                let found = Finding(.good, "broker", "embedded: \(server.path), version \(server.version)")
                guard
                    let settings = EmbeddedBroker.savedSettings(try brokerConfig(configuration, directory: directory)),
                    isRunning
                else {
                    return [found, Finding(.good, "broker", "not running; it starts with `quloud node`")]
                }
                return [found] + (await examine(settings))
            }
        } catch {
            return [Finding("broker", Failure(explaining: error))]
        }
    }

    private static func examine(_ settings: NATSSettings) async -> [Finding] {
        await BrokerDoctor.examine(settings).map { finding in
            let severity: Finding.Severity =
                switch finding.level {
                case .good: .good
                case .warning: .note
                case .problem: .attention
                }
            return Finding(severity, "broker", finding.text, hint: finding.hint)
        }
    }
}
