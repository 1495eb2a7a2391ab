import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem

/// Keeps the broker's addresses in the roster up to date.
///
/// Members of earlier versions reload whenever an address appears. An address that vanishes therefore stays listed for
/// a while, even across a restart: the router usually maps the same one again a moment later.
struct AdvertisedAddresses: Sendable {
    let configuration: Configuration
    let directory: DataDirectory
    let port: UInt16
    /// nil where the network is not examined.
    let reachability: Reachability?
    let logger: Logger

    private static let forgetEvery: Duration = .seconds(3600)

    /// Never empty.
    var current: [String] {
        Self.list(configuration, port: port, found: reachability?.brokerAddresses ?? []) {
            NetworkAddress.own ?? QuloudNode.hostName
        }
    }

    /// The broker's addresses as `host:port`, the one for invitations first.
    /// - Parameters:
    ///   - found: the router's mapped address first, then this machine's own.
    ///   - fallback: returns a host for a broker that listens everywhere, if nothing was found.
    static func list(
        _ configuration: Configuration, port: UInt16, found: [String], fallback: () -> String
    ) -> [String] {
        let named = HostAndPort(configuration.broker.publicHost, defaultPort: port).map { [$0.description] } ?? []
        func spelled(_ host: String) -> String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
        let host = HostAndPort(configuration.broker.listen, allowingPortZero: true)?.host ?? "0.0.0.0"
        if configuration.isBrokerOnLoopback { return named.isEmpty ? [spelled(host)] : named }
        if host == "0.0.0.0" || host == "::" { return named + (found.isEmpty ? [spelled(fallback())] : found) }
        // The broker does not listen on the machine's other addresses.
        let mapped: [String] = configuration.links.mapsPorts ? found.prefix(1).filter(isGlobalIPv4) : []
        return named + mapped + [spelled(host)]
    }

    private static func isGlobalIPv4(_ address: String) -> Bool {
        guard let host = HostAndPort(address, allowingPortZero: false)?.host, let ip = IPAddress(literal: host)
        else { return false }
        return !ip.isIPv6 && ip.scope == .global
    }

    /// Explains why members outside this network may not reach an address; nil if nothing is known against it.
    func warning(about address: String) -> String? {
        guard let address = HostAndPort(address, allowingPortZero: false) else { return nil }
        return reachability?.advice.warning(forBrokerAt: address.host, port: address.port)
    }

    /// Runs until cancelled.
    func follow(in hub: HubService) async {
        let (updates, update) = AsyncStream.makeStream(of: Bool.self, bufferingPolicy: .bufferingNewest(1))
        let changes = reachability?.changes()
        update.yield(true)
        await withTaskGroup(of: Void.self) { group in
            if let changes { group.addTask { for await _ in changes { update.yield(true) } } }
            group.addTask { while (try? await Task.sleep(for: Self.forgetEvery)) != nil { update.yield(false) } }
            for await keepsFormer in updates { await publish(in: hub, keepsFormer: keepsFormer) }
        }
    }

    func publish(in hub: HubService, keepsFormer: Bool) async {
        let path = Array((directory.broker + "/addresses").utf8)
        // Without the file, older members reload once more.
        let saved: [UInt8] = (try? AtomicFile.read(path, sizeMax: 4096)) ?? []
        let former = String(decoding: saved, as: UTF8.self).split(separator: "\n").map(String.init).filter {
            keepsFormer && $0.utf8.count <= 255 && HostAndPort($0, allowingPortZero: false) != nil
        }
        let listed = await hub.advertise(current, former: former)
        let bytes = Array((listed.joined(separator: "\n") + "\n").utf8)
        guard bytes != saved else { return }
        do throws(Errno) {
            try AtomicFile.write(bytes, to: path, permissions: 0o600, replacing: true)
        } catch {
            logger.tell(.rosterFailed, "cannot save the broker's addresses", [.error: .string("\(error)")])
        }
    }
}
