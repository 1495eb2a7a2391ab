import QuloudCore
import QuloudMembership

/// `quloud friends admit`: lets a friend's new machine, which is no member yet, read its own backups over a link.
package struct AdmitRequest: Operation {
    package static let name = "admit-guest"
    package static let fabricNeed = FabricNeed.never
    private static let validity = Duration.seconds(7 * 86_400)

    /// A full node id. The id is the guest's only credential, so a prefix is not enough.
    package var guest: String
    package var withdraws: Bool

    package init(_ guest: String, withdraws: Bool = false) { (self.guest, self.withdraws) = (guest, withdraws) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> AdmitReport {
        guard let id = NodeID(hex: guest) else {
            throw Failure(
                .usage, "\"\(guest)\" is not a node id",
                hint: "give all 64 hexadecimal digits that `quloud recover --from` prints on the new machine")
        }
        guard let admit = node.admitGuest else { throw Self.withoutLinks(node) }
        if withdraws {
            guard node.guests?()[id] != nil else {
                throw Failure(
                    .notFound, "node \(id.short) is not a guest", hint: "run `quloud friends` to list the guests")
            }
            try admit(id, nil)
            return AdmitReport(node: id.description)
        }
        guard id != node.node, node.friends.name(of: id) == nil else {
            throw Failure(
                .usage, "node \(id.short) is already a member",
                hint: "give the id that `quloud recover --from` prints on the new machine")
        }
        guard let links = await node.machineStatus().links, links.port != nil else { throw Self.withoutLinks(node) }
        let until = node.now().advanced(by: Self.validity)
        try admit(id, until)
        return AdmitReport(id, until: until, links)
    }

    private static func withoutLinks(_ node: NodeServices) -> Failure {
        guard node.isRunning else {
            return Failure(
                .notFound, "this command needs the daemon, which is not running", hint: "start it with `quloud node`")
        }
        return Failure(
            .notFound, "this node does not accept direct links, so a guest cannot connect",
            hint: "links need a network that was joined by invitation, and [links] enabled = true; "
                + "run `quloud doctor` to check")
    }
}

package struct AdmitReport: Codable, Sendable, Equatable {
    package var node: String
    /// nil if the admission was withdrawn.
    package var expiresAt: Int64?
    /// This node's addresses for a guest on the internet, as `host:port`.
    package var addresses: [String] = []
    /// Its addresses for a guest on the same LAN or VPN.
    package var localAddresses: [String] = []
    /// What to do if the guest cannot connect from the internet; nil if another peer has.
    package var hint: String?
}

extension AdmitReport {
    init(_ guest: NodeID, until: Timestamp, _ links: LinksStatus) {
        func isPublic(_ address: String) -> Bool {
            let host = address[..<(address.lastIndex(of: ":") ?? address.endIndex)]
            return IPAddress(literal: host).map { $0.scope == .global } ?? true
        }
        self.init(
            node: guest.description, expiresAt: until.milliseconds, addresses: links.addresses.filter(isPublic),
            localAddresses: links.addresses.filter { !isPublic($0) }, hint: links.portRemedy)
    }
}
