import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudOwner

/// `quloud invite`: makes a code with which one other machine may join.
package struct InviteRequest: Operation {
    package static let name = "invite"
    package static let fabricNeed = FabricNeed.never

    package var friend: String
    /// A code that may be written down and sent, instead of one that is told.
    package var isTicket: Bool
    package var withinSeconds: Double?
    /// The guest takes the place of the member with that name.
    package var replaces: Bool?
    /// The guest's quota on this node; nil for the default, or that of the member whom it replaces.
    package var quotaBytes: Int64?

    package init(_ friend: String, isTicket: Bool = false, within span: Duration? = nil) {
        self.friend = friend
        self.isTicket = isTicket
        withinSeconds = span?.inSeconds
    }

    private static let spoken = 600.0
    private static let written = 7 * 86_400.0

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> InviteReport {
        let hub = try node.requiredHub()
        let holder = quotaBytes == nil ? node.holder?.context : try node.requiredHolder().context
        // One wrong guess voids a short code, and everybody knows the address of an open network.
        let isTicket = isTicket || (try? node.roles.strangerDesk()) != nil
        let span = min(max(withinSeconds ?? (isTicket ? Self.written : Self.spoken), 10), 90 * 86_400)
        if replaces == true, node.friends.node(called: friend) == nil {
            let text = "no member has this name, so the new machine will replace nobody; `quloud friends` lists them"
            emit(.note(NoteReport(isWarning: true, subject: friend, text: text)))
        }
        if replaces == true { await warnIfOnline(in: node, emit: emit) }
        let invitation = try await hub.invite(
            friend, isTicket: isTicket, within: .seconds(span), replacing: replaces == true, quotaBytes: quotaBytes)
        let address = await hub.invitationAddress
        var report = InviteReport(
            name: friend, number: invitation.code.number, code: invitation.code.description, isTicket: isTicket,
            address: address, expiresAt: invitation.expires.milliseconds)
        let current = await hub.addresses
        var known: Set<String> = [address]
        let others = current.filter { known.insert($0).inserted }
        report.otherAddresses = others.isEmpty ? nil : others
        report.warning = current.contains(address) ? hub.warning(address) : Self.warning(ofMoveTo: address)
        report.quotaBytes =
            quotaBytes ?? invitation.replaces.flatMap { holder?.grant(of: $0) } ?? holder?.settings.grantBytes
        if report.quotaBytes == nil {
            report.proposedQuotaBytes = await holder?.proposedQuota(at: hub, forNewMember: invitation.replaces == nil)
        }
        return report
    }

    /// The node cannot tell whether a name or a router's address leads to this machine yet.
    private static func warning(ofMoveTo address: String) -> String {
        "\(address) was announced with `quloud hub move`, and works only once the broker has moved; after the move, "
            + "run `quloud config set broker.public_host \(Wording.argument(address))`"
    }

    /// Only a warning: a stolen machine may well be online, and has to be locked out.
    private func warnIfOnline(in node: NodeServices, emit: Emit) async {
        guard let member = node.friends.node(called: friend), let context = try? node.owner().context,
            let online = try? await Discovery(context).holders(expecting: [member], isForThem: true), !online.isEmpty
        else { return }
        let text =
            "this member is online; when its replacement joins, it will be locked out and the replicas on it will "
            + "be lost; `quloud status --if-lost \(Wording.argument(friend))` lists the files that depend on them"
        emit(.note(NoteReport(isWarning: true, subject: friend, text: text)))
    }
}

extension HolderContext {
    /// nil if there is a default quota.
    func proposedQuota(at hub: HubService, forNewMember isNew: Bool = true) async -> Int64? {
        guard settings.grantBytes == nil, settings.capacityBytes > 0 else { return nil }
        let members = await hub.members.count + (isNew ? 1 : 0)
        return QuotaAdvice.proposal(capacity: settings.capacityBytes, members: members)
    }
}
