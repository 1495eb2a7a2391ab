import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudSystem

/// The host's service for an open network: it lets strangers in, tells them who the holders are, and expels them.
package actor StrangerDesk {
    package private(set) var list: StrangerList
    package nonisolated let policy: Latest<DoorPolicy>
    private let network: [UInt8]
    private let broker: any OpenBroker
    private let context: MembershipContext
    /// The current one last. Work that began just before a change still counts.
    private var challenges: [(value: Bytes32, since: Duration)] = []
    private let isStale = Latest(false)
    /// The ids that the broker has had since their pending data was last deleted.
    private var admitted: Set<NodeID> = []

    private static let challengeLife: Duration = .seconds(1200)
    /// A reload checks every member's login again, so joins share one.
    private static let reloadPause: Duration = .seconds(1)

    package init(of broker: any OpenBroker, network: [UInt8], policy: DoorPolicy, _ context: MembershipContext)
        throws(Failure)
    {
        list = try context.state.strangers.read() ?? StrangerList()
        self.policy = Latest(policy)
        self.broker = broker
        self.network = network
        self.context = context
    }

    /// Runs until cancelled.
    package func run() async {
        await withDiscardingTaskGroup { [context, isStale] group in
            group.addTask { await self.hear() }
            group.addTask { await context.friends.current.follow { _ in isStale.set(true) } }
            group.addTask { await self.reloadWhenStale() }
        }
        // Only the times of the last visits are unsaved, which are not worth waking a disk for.
        if !list.strangers.isEmpty { try? context.state.strangers.write(list) }
    }

    /// What a login has left in the queues goes with it, or each new id would add to the room that one seat takes.
    package func reload() async throws {
        let logins = list.logins(members: members)
        admitted.formUnion(logins.map(\.pass.node))
        try await broker.admit(logins)
        for id in admitted.subtracting(list.logins(members: members).map(\.pass.node)) {
            try await broker.purge(id)
            admitted.remove(id)
        }
    }

    package func expel(_ node: NodeID) async throws {
        try change { $0.remove(node, isExpelled: true) }
        try await reload()
    }

    package func pardon(_ id: Bytes32) throws { try change { $0.pardon(id) } }

    /// - Parameter sender: nil for a visitor.
    package func answer(_ bytes: [UInt8], from sender: NodeID?) async throws -> [UInt8] {
        if bytes == Farewell.encoded, let sender {
            let holder = list.contains(sender) ? list.aliases[sender]?.node : nil
            try change { $0.remove(sender, isExpelled: false) }
            if let holder { try await context.retire(RetiredNode(holder, name: "stranger")) }
            return StrangerAnswer.admitted(holders: []).encoded
        }
        do {
            return try answer(try StrangerRequest(verifying: bytes, in: network), from: sender).encoded
        } catch let refusal as StrangerRefusal {
            return StrangerAnswer.refused(refusal).encoded
        }
    }

    private var members: Set<NodeID> { Set((context.friends.roster?.members.map(\.node) ?? []) + [context.keys.id]) }

    private func answer(_ request: StrangerRequest, from sender: NodeID?) throws -> StrangerAnswer {
        let now = context.time.now
        switch request {
        case .join(let pass, let seat, let work):
            let current = challenge()
            let bits = challenges.contains { $0.value == work.challenge } ? work.bits(for: pass.node) : nil
            let isAdmitted = try change { try $0.join(pass, seat: seat, workBits: bits, by: policy.value, at: now) }
            return isAdmitted ? .admitted(holders: []) : .work(bits: policy.value.workBits, challenge: current)
        case .alias(let pass, let node):
            guard node == sender, members.contains(node) || list.contains(node) else { throw MessageError.foreign }
            try change { try $0.enrol(pass, of: node, at: now) }
            return .admitted(holders: [])
        case .check(let seat):
            guard let sender else { throw MessageError.foreign }
            var next = list
            if try next.note(sender, seat: seat, at: now) { try context.state.strangers.write(next) }
            list = next
            return .admitted(holders: list.holders(for: sender, members: members))
        case .quota(let node):
            let isHolder = list.aliases.contains { $0.key == sender || $0.value.node == sender }
            guard isHolder else { throw MessageError.foreign }
            return .admitted(holders: list.quotaGroup(of: node, members: members))
        }
    }

    /// Nothing counts before it is saved.
    private func change<Value>(_ edit: (inout StrangerList) throws -> Value) throws -> Value {
        var next = list
        let value = try edit(&next)
        guard next != list else { return value }
        try context.state.strangers.write(next)
        list = next
        isStale.set(true)
        return value
    }

    private func challenge() -> Bytes32 {
        let now = context.time.uptime
        challenges.removeAll { now - $0.since >= Self.challengeLife * 2 }
        if let last = challenges.last, now - last.since < Self.challengeLife { return last.value }
        let fresh = context.entropy.bytes32()
        challenges.append((fresh, now))
        return fresh
    }

    private func reloadWhenStale() async {
        // The pause also lets a leaving stranger hear its answer.
        while (try? await isStale.wait(until: \.self)) != nil, await context.pause(Self.reloadPause) {
            isStale.set(false)
            do { try await reload() } catch {
                context.logger.tell(.rosterFailed, "cannot load the strangers into the broker", because: error)
                isStale.set(await context.pause(.seconds(30)))
            }
        }
    }

    private func hear() async {
        let logger = context.logger
        repeat {
            do {
                try await broker.serve { bytes, sender in
                    do {
                        return try await self.answer(bytes, from: sender)
                    } catch let error as MessageError {
                        logger.tell(
                            .guestGarbled, "ignored a malformed message from a stranger",
                            [.reason: .string(error.rawValue)])
                    } catch {
                        logger.tell(
                            .guestRefused, "cannot answer a stranger",
                            [.reason: .string(Failure(explaining: error).message)])
                    }
                    return nil
                }
            } catch {
                logger.tell(.guestsUnheard, "cannot listen for strangers", because: error)
            }
        } while await context.pause(.seconds(1))
    }
}
