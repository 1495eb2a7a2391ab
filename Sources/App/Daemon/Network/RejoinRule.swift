import QuloudConfiguration
import QuloudCore
import QuloudServices

/// Decides what a recovery does with the role that it finds in the custody log. Pure.
///
/// An intruder may have written that record. So it never makes this machine connect anywhere, and all that a host takes
/// from it is an unprivileged port. Every field that is printed has been parsed first.
enum RejoinRule {
    private static let firstUnprivilegedPort: UInt16 = 1024

    /// The lost machine's network as a machine with this configuration stands to it; nil if that has joined one.
    static func network(of role: NetworkRole, for configuration: Configuration) -> FormerNetwork? {
        guard configuration.fabric.broker == .embedded else { return nil }
        guard role.kind == .host, configuration.runsSharedBroker else {
            return network(of: role, publicHost: configuration.broker.publicHost)
        }
        var resumed = FormerNetwork(.host, address: configuration.broker.listen)
        resumed.isResumed = true
        return resumed
    }

    /// - Parameter publicHost: from the saved settings. Its port is the best guess where the role has no address.
    static func network(of role: NetworkRole, publicHost: String) -> FormerNetwork? {
        switch role.kind {
        case .alone: return nil
        case .host: return FormerNetwork(.host, address: listen(as: role.address, publicHost: publicHost))
        case .member:
            let address = HostAndPort(role.address, defaultPort: HostAndPort.brokerPort).flatMap(dialable)
            return FormerNetwork(
                .member, address: address?.description, name: name(role.name), hostName: name(role.hostName))
        case .stranger:
            let link = OpenLink(role.address)
            let address = link.flatMap { HostAndPort($0.address, defaultPort: HostAndPort.brokerPort) }
            return FormerNetwork(.stranger, address: address == nil ? nil : link?.description)
        case .external:
            return FormerNetwork(.external, address: HostAndPort(brokerURL: role.address) == nil ? nil : role.address)
        }
    }

    /// Why a recovery must leave it to the operator to host at that address; nil if it may do so itself.
    /// - Parameter otherNode: the configuration of another node on this machine, which may be the "lost" one.
    static func objection(toHostingAt listen: HostAndPort, beside otherNode: String?) -> String? {
        if let otherNode { return "this machine has another node, in \(otherNode)" }
        return listen.port < firstUnprivilegedPort ? "port \(listen.port) is a privileged one" : nil
    }

    private static func listen(as recorded: String, publicHost: String) -> String {
        guard let former = HostAndPort(recorded, allowingPortZero: false) else {
            let port = HostAndPort(publicHost, defaultPort: HostAndPort.brokerPort)?.port
            return "0.0.0.0:\(port ?? HostAndPort.brokerPort)"
        }
        // A proxy on the machine itself passes members on to a broker on loopback.
        if former.isLoopback, !publicHost.isEmpty {
            return "\(former.host == "::1" ? "[::1]" : "127.0.0.1"):\(former.port)"
        }
        return "\(former.host.contains(":") ? "[::]" : "0.0.0.0"):\(former.port)"
    }

    /// In a printed command, a leading dash would make it an option.
    private static func dialable(_ address: HostAndPort) -> HostAndPort? { address.host.hasPrefix("-") ? nil : address }

    private static func name(_ text: String) -> String? {
        SnapshotNotes.complaint(aboutName: text) == nil && !text.contains("`") ? text : nil
    }
}
