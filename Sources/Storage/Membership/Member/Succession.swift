import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// The result of `quloud hub takeover` or `quloud hub follow`.
package struct SuccessionReport: Codable, Sendable, Equatable {
    package var formerHost: String
    package var host: String
    /// The new broker's address; nil if its node is not running yet.
    package var address: String?
    /// The other members of the network.
    package var members: [String]
}

/// Moves a member from a broker host that is gone to a new one: itself, or another member.
///
/// The old roster is replaced last, so a command that was interrupted can be repeated.
package struct Succession: Sendable {
    private let visitor: any BrokerVisitor
    private let context: MembershipContext
    private let known: KnownRoster
    private let roster: Roster

    private var state: StateDirectory { context.state }
    private var keys: NodeKeys { context.keys }

    package init(_ visitor: any BrokerVisitor, _ context: MembershipContext) throws {
        guard let known = try context.state.roster.read(), let roster = known.roster else {
            throw Failure(
                .notFound, "this node has no member list, so it has no network to continue",
                hint: "run this command on a node that joined by invitation")
        }
        self.visitor = visitor
        self.context = context
        self.known = known
        self.roster = roster
    }

    /// Silence proves nothing, but an answer shows that the command is a mistake.
    package func requireSilentHost() async throws {
        do {
            try await visitor.askOwnHost()
        } catch let error as FabricError {
            try Task.checkCancellation()
            guard error.kind == .denied else { return }
            throw Failure(
                .usage, "the broker of \(roster.hostName) is running, but does not accept this node",
                hint: "ask for a new invitation, or add --force to continue without \(roster.hostName)")
        }
        throw Failure(
            .usage, "the broker host \(roster.hostName) is online",
            hint: "add --force to continue without it; the replicas that it stores will no longer count")
    }

    /// Writes the files with which the node becomes the host once its settings say so.
    package func prepareTakeover() throws -> SuccessionReport {
        let others = roster.members.filter { $0.node != keys.id }
        var book = HostRecord(MemberList(others, number: 1))
        book.hostName = roster.names[keys.id]
        var record = TakeoverRecord(
            formerKey: known.fabricKey.hex, formerNumber: roster.number, awaited: others.map(\.node.description))
        if let authority = try? state.authority.read() {
            record.formerHost = TakeoverRecord.FormerHost(
                node: roster.host.description, addresses: roster.addresses,
                authority: String(decoding: authority, as: UTF8.self),
                toldUntil: context.time.now.advanced(by: Takeover.formerHostPatience).milliseconds)
        }
        try state.forgetHosting()
        try state.formerRoster.write(known)
        try state.takeover.write(record)
        try state.members.write(book)
        return SuccessionReport(
            formerHost: roster.hostName, host: book.hostName ?? keys.id.short, members: others.map(\.name).sorted())
    }

    package func successor(named name: String) throws(Failure) -> NodeID {
        guard name != roster.hostName else {
            throw Failure(.usage, "\(name) is this node's broker host already", hint: "see `quloud hub status`")
        }
        guard let member = roster.members.first(where: { $0.name == name && $0.node != keys.id }) else {
            throw Failure(
                .notFound, "there is no other member named \(name)", hint: "run `quloud friends` to list the members")
        }
        return member.node
    }

    /// - Parameter configure: makes the node's settings name the broker at this address.
    package func follow(
        _ name: String, at addresses: [String], isForced: Bool, configure: (String) throws -> Void
    ) async throws -> SuccessionReport {
        let (address, authority, notice) = try await find(try successor(named: name), name, at: addresses)
        let told: [UInt8]
        do {
            told = try await visitor.ask([], at: address, trusting: authority, logsIn: true)
        } catch let error as FabricError where error.kind == .denied {
            throw Failure(
                .fabricUnreachable, "\(name) does not have this node in its member list",
                hint: "run `quloud invite NAME` on \(name), then `quloud join` here")
        }
        let new = try Roster.verified(told, by: notice.fabricKey)
        try requireRemovalsKept(in: new, notice, by: name)
        let unknown = roster.members.filter { new.names[$0.node] == nil }.map(\.name)
        guard isForced || unknown.isEmpty || notice.formerNumber >= roster.number else {
            throw Failure(
                .partly, "\(name) took over with an older member list, in which \(Wording.subject(unknown)) missing",
                hint: "have \(name) invite them first, or add --force to give up the replicas that they store")
        }
        try state.formerRoster.write(known)
        try state.authority.write(authority)
        try configure(address)
        try state.escrow.write(nil)
        try state.roster.write(KnownRoster(told, of: notice.fabricKey))
        return SuccessionReport(
            formerHost: roster.hostName, host: new.hostName, address: address,
            members: new.members.filter { $0.node != keys.id }.map(\.name).sorted())
    }

    /// A successor that missed a removal would let that member in again. No flag overrides this.
    private func requireRemovalsKept(in new: Roster, _ notice: TakeoverNotice, by name: String) throws(Failure) {
        guard notice.formerNumber < roster.number else { return }
        let removed = new.members.filter { roster.names[$0.node] == nil && $0.joined <= roster.issued }.map(\.name)
        guard !removed.isEmpty else { return }
        let commands = removed.map { "`quloud friends remove \(Wording.argument($0))`" }.joined(separator: " and ")
        throw Failure(
            .usage, "\(name) took over with an older member list, in which \(Wording.subject(removed)) not removed yet",
            hint: "run \(commands) on \(name), then follow again")
    }

    /// Comes as a guest: this node logs in only where the successor has signed for the certificate.
    private func find(
        _ successor: NodeID, _ name: String, at addresses: [String]
    ) async throws -> (String, [UInt8], TakeoverNotice) {
        var reasons: [String] = []
        for address in addresses {
            do {
                let shown = try await visitor.authority(at: address)
                let bytes = try await askForNotice(at: address, trusting: shown)
                let notice = try TakeoverNotice.verified(bytes, from: successor, continuing: known.fabricKey)
                guard notice.authority == Certificates.fingerprint(pem: shown) else { throw MessageError.foreign }
                return (address, shown, notice)
            } catch let error as FabricError where error.kind == .unreachable {
                reasons.append(error.description)
            } catch  where error is MessageError || error is FabricError {
                try Task.checkCancellation()
                reasons.append("the broker at \(address) shows no takeover that \(name) has signed")
            }
        }
        throw Failure(
            .fabricUnreachable, ["cannot follow \(name)"] + reasons,
            hint: "check that \(name) has run `quloud hub takeover` and that its port is open; to use another "
                + "address, run `quloud hub follow \(Wording.argument(name)) ADDRESS`; if this node has followed "
                + "before, it needs `quloud invite NAME --replace` there and `quloud join` here")
    }

    /// A host that has just started opens its door a moment after its port.
    private func askForNotice(at address: String, trusting authority: [UInt8]) async throws -> [UInt8] {
        let end = context.time.uptime + .seconds(10)
        let request = TakeoverNotice.request(for: known.fabricKey)
        while true {
            do {
                return try await visitor.ask(request, at: address, trusting: authority, logsIn: false)
            } catch let error as FabricError where error.kind != .unreachable && context.time.uptime < end {
                try await context.time.sleep(for: .milliseconds(500))
            }
        }
    }

    /// Deletes the files of a takeover whose settings were taken back.
    package func abandon() throws {
        try state.forgetHosting()
        try state.formerRoster.write(nil)
    }

    /// The node's part, once it runs in the new network: the copies on the former host stop counting.
    package static func complete(isHost: Bool, _ context: MembershipContext) async throws {
        let state = context.state
        guard let former = try? state.formerRoster.read() else { return }
        var remaining: Set<NodeID> = [context.keys.id]
        if isHost {
            remaining.formUnion(try state.members.read()?.list.members.map(\.node) ?? [])
        } else if let now = try state.roster.read(), now.fabricKey != former.fabricKey, let new = now.roster {
            remaining.formUnion(new.names.keys)
        } else {
            return
        }
        for (gone, name) in former.roster?.names ?? [:] where !remaining.contains(gone) {
            try await context.retire(RetiredNode(gone, name: name))
        }
        try state.offer.write(nil)
        try state.clusterPlan.write(nil)
        if isHost {
            try state.roster.write(nil)
            try state.authority.write(nil)
            try state.escrow.write(nil)
        }
        try state.formerRoster.write(nil)
    }
}
