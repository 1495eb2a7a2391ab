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
                settings.routes = routes(configuration.fabric, directory: directory)
                if let secret = try? SecretFile.node.read(directory.nodeKey), let keys = try? NodeKeys(secret: secret) {
                    settings.inbox = FabricPermissions.inbox(of: keys.id)
                }
                let findings = await examine(settings)
                guard findings.worst > .note else { return findings }
                return findings + privateAddress(in: settings.routes?.urls(after: urls) ?? urls)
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

    /// A likely cause if the broker cannot be reached: this machine has left the broker's network.
    private static func privateAddress(in urls: [String]) -> [Finding] {
        let hosts = urls.compactMap { HostAndPort(brokerURL: $0)?.host }
        guard let host = hosts.first, hosts.allSatisfy(SiteAdvice.isOnLAN) else { return [] }
        return [
            Finding(
                .note, "broker",
                "the broker's address \(host) is private, so it works only on the broker's own network",
                hint: "from elsewhere, use a VPN, or have the broker host forward its port and set broker.public_host")
        ]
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
