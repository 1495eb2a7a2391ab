import QuloudConfiguration
import QuloudCore
import QuloudMembership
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
                settings.routes = routes(configuration, directory: directory)
                if let keys = try? directory.nodeKeys() {
                    settings.inbox = FabricPermissions.inbox(of: keys.id)
                }
                var findings = await examine(settings)
                for index in findings.indices where configuration.isStranger && findings[index].severity > .good {
                    findings[index].hint = "only the network's host can change that"
                }
                let isCoHost = (try? directory.state.currentOffer())?.ownURL != nil
                let own = isCoHost ? confinement(in: directory.coHost, isShared: true) : []
                guard findings.worst > .note else { return findings + own }
                return findings + privateAddress(in: settings.routes?.urls(after: urls) ?? urls) + own
            case .embedded:
                let server = try await ServerBinary.find(
                    configured: configuration.broker.server.isEmpty ? nil : configuration.broker.server)
                let found = Finding(.good, "broker", "embedded: \(server.path), version \(server.version)")
                let confinement = confinement(in: directory.broker, isShared: configuration.broker.isShared)
                guard
                    let settings = EmbeddedBroker.savedSettings(try brokerConfig(configuration, directory: directory)),
                    isRunning
                else {
                    return [found] + confinement + [
                        Finding(.good, "broker", "not running; it starts with `quloud node`")
                    ]
                }
                return [found] + confinement + (await examine(settings, isOwn: true))
            }
        } catch {
            return [Finding("broker", Failure(explaining: error))]
        }
    }

    private static func confinement(in directory: String, isShared: Bool) -> [Finding] {
        EmbeddedBroker.savedConfinement(directory: directory).map { [finding($0, isShared: isShared)] } ?? []
    }

    static func finding(_ confinement: ServerConfinement, isShared: Bool) -> Finding {
        if confinement.hidesFiles {
            return Finding(.good, "broker", "confined: it can read neither the node's keys nor your files")
        }
        if confinement.protectsKeys {
            return Finding(
                .good, "broker", "runs as a user of its own, and can read only files that every user can read")
        }
        return Finding(
            isShared ? .attention : .note, "broker",
            "not confined: it runs as the node's user, and this kernel lacks Landlock or seccomp, so a break-in "
                + "would expose the node's keys",
            hint: "install Quloud as a service, start it as root, or use Linux 5.19 or later with Landlock enabled")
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

    /// - Parameter isOwn: the node runs that broker, and so can reset its store.
    private static func examine(_ settings: NATSSettings, isOwn: Bool = false) async -> [Finding] {
        await BrokerDoctor.examine(settings).map { finding in
            let severity: Finding.Severity =
                switch finding.level {
                case .good: .good
                case .warning: .note
                case .problem: .attention
                }
            let isOfStore = isOwn && finding.subject == .jetStream && severity != .good
            let reset = "if broker/broker.log blames the store, stop the node and run `quloud fix broker`"
            return Finding(severity, "broker", finding.text, hint: isOfStore ? reset : finding.hint)
        }
    }
}
