/// A machine's place in its network, as the custody log keeps it for a recovery that starts from a disk or bucket.
///
/// An intruder who had the owner's keys may have written it, so a reader checks each field before it acts on it.
package struct NetworkRole: Sendable, Equatable {
    package enum Kind: UInt8, Sendable {
        /// It has left its network.
        case alone = 0
        case host = 1
        case member = 2
        case stranger = 3
        /// It used a broker that no node runs.
        case external = 4
    }

    package var kind: Kind
    /// The machine that had the role.
    package var node: NodeID
    /// A host's listening address, a member's broker as `host:port`, a stranger's link, or an external broker's URL.
    /// Empty for a host whose release did not record it.
    package var address = ""
    /// What the network calls a member, and its host.
    package var name = ""
    package var hostName = ""
    /// A host's `FabricKeyEscrow`; empty while the recovery phrase leads to the network's secret.
    package var escrow: [UInt8] = []

    private static let fieldMax = 1024

    package init(_ kind: Kind, of node: NodeID, at address: String = "") {
        (self.kind, self.node, self.address) = (kind, node, address)
    }

    /// nil for a kind that this version does not know. Later versions may append fields.
    package init?(_ bytes: [UInt8]) {
        var reader = WireReader(bytes)
        do {
            guard let kind = Kind(rawValue: try reader.integer()) else { return nil }
            self.init(kind, of: try reader.id())
            address = String(decoding: try reader.long(limit: Self.fieldMax), as: UTF8.self)
            name = try reader.text()
            hostName = try reader.text()
            escrow = try reader.long(limit: Self.fieldMax)
        } catch { return nil }
    }

    package var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(kind.rawValue)
        writer.put(node)
        writer.put(long: address.plain(sizeMax: Self.fieldMax).utf8)
        writer.put(short: name.plain(sizeMax: 255).utf8)
        writer.put(short: hostName.plain(sizeMax: 255).utf8)
        writer.put(long: escrow)
        return writer.bytes
    }

    /// What the log is to say next; nil if it need not change.
    /// - Parameter recorded: what it says now.
    package func update(over recorded: NetworkRole?) -> NetworkRole? {
        guard encoded != recorded?.encoded else { return nil }
        guard kind == .alone else { return self }
        // A recovered machine has not left the network: it is not back in it yet.
        return recorded?.node == node ? self : nil
    }
}
