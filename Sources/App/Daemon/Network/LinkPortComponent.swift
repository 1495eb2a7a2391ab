import QuloudConfiguration
import QuloudCore
import QuloudLinks
import QuloudReachability
import QuloudRuntime
import QuloudTLS

/// Makes the node reachable for links: it listens, maps ports, announces itself, and redials links that have ended.
struct LinkPortComponent: Component {
    let name = ComponentName.linkPort
    let needs = [ComponentName.links]
    let follows = [ComponentName.broker]
    let environment: NodeEnvironment
    let network: NodeNetwork

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard let transport = network.transport.value, let links = transport.links else { return }
        let note = environment.logger.noting
        let carrier = try TLSCarrier(identity: environment.keys.identity)
        let listener =
            environment.isDaemon && !transport.isRescued ? try Self.listen(configuration, carrier, note) : nil
        defer { listener?.close() }
        network.linkPort.set(listener?.port)
        defer { network.linkPort.set(nil) }
        network.linkHost.set(configuration.links.usesAllAddresses ? nil : listener?.endpoint.ip.description)
        network.listener.set(configuration.links.usesAllAddresses ? listener : nil)
        defer { network.listener.set(nil) }
        if let own = listener?.endpoint {
            let isAny = own.ip.bytes.allSatisfy { $0 == 0 }
            links.noteOwnEndpoint(isAny ? Endpoint(IPAddress(bytes: [127, 0, 0, 1]) ?? own.ip, port: own.port) : own)
        }
        listener?.start(
            admits: links.admits, accepted: links.accept,
            failed: { note(Note(.linkPortFailed, "cannot accept direct links: \($0)")) })
        let reachability = network.reachability
        await network.provider.follow { provider in
            if provider == nil { links.noteRelay(isAway: true) }
            let brokerPort = provider?.hub == nil ? nil : await provider?.port
            reachability.configure(configuration, linkPort: network.linkPort.value, brokerPort: brokerPort)
            let moves = reachability.changes()
            startup.ready()
            guard environment.isDaemon else { return }
            await withDiscardingTaskGroup { group in
                group.addTask { await links.run() }
                group.addTask { await reachability.run(members: { links.members }, found: links.found) }
                for await _ in moves { links.noteMove() }
            }
        }
    }

    /// Two nodes on one machine must both start, so the usual port gives way to any other. A configured one does not.
    private static func listen(
        _ configuration: Configuration, _ carrier: TLSCarrier, _ note: (Note) -> Void
    ) throws -> TLSListener? {
        if let address = HostAndPort(configuration.links.listen, allowingPortZero: true) {
            let host = address.host == "0.0.0.0" ? "::" : address.host
            do throws(ListenError) { return try TLSListener(carrier, host: host, port: address.port) } catch {
                // A VPN may come up later or not at all, and backups and the broker must not wait for it.
                guard error.lacksAddress else { throw error }
                note(Note(.linkPortFailed, "\(error); members can connect once this machine has that address"))
                return try TLSListener(carrier, host: host, port: address.port, awaitsAddress: true)
            }
        }
        let (host, port) = configuration.isBrokerOnLoopback ? ("127.0.0.1", 0) : ("::", HostAndPort.linkPort)
        do { return try TLSListener(carrier, host: host, port: port) } catch {
            let other = try? TLSListener(carrier, host: host, port: 0)
            let consequence = other.map { "using port \($0.port) instead" } ?? "members cannot connect to this node"
            note(Note(.linkPortFailed, "\(error); \(consequence)"))
            return other
        }
    }
}

extension Configuration.Links {
    /// A node that listens on one address, such as a VPN's, wants no link to come another way.
    var usesAllAddresses: Bool {
        HostAndPort(listen, allowingPortZero: true).map { $0.host == "0.0.0.0" || $0.host == "::" } ?? true
    }
}
