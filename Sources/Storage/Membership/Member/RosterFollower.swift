import QuloudCore
import QuloudRuntime
import QuloudSystem

/// A member's side of a network: keeps the roster that it is given, and returns to a broker that has forgotten it.
package struct RosterFollower: Sendable {
    private let host: any HostConnection
    private let context: MembershipContext
    /// Held while the roster is replaced, which the schedule and a command may want to do at once.
    private let turn = AsyncLock()

    private var file: StateFile<KnownRoster> { context.state.roster }
    private var time: any TimeSource { context.time }

    package init(_ host: any HostConnection, _ context: MembershipContext) {
        self.host = host
        self.context = context
    }

    /// Runs until cancelled. An external broker has no host and may not allow the subscription, so there it returns.
    package func run() async {
        guard file.exists else { return }
        // nil stands for the timer.
        let (events, post) = AsyncStream.makeStream(of: Optional<HostNews>.self, bufferingPolicy: .bufferingNewest(8))
        let listening = Task { for await item in host.news() { post.yield(item) } }
        var timer: Task<Void, Never>?
        defer {
            listening.cancel()
            timer?.cancel()
        }
        var schedule = RosterSchedule(at: time.uptime)
        post.yield(nil)
        for await event in events where !Task.isCancelled {
            if let event, let known = try? file.read() {
                schedule.heard(event, knowing: known.roster, by: known.fabricKey, at: time.uptime)
            }
            if schedule.due <= time.uptime {
                let isPushed = if case .pushed? = event { true } else { false }
                let outcome = await update(isPushed: isPushed)
                // The host may be another one when the broker is back, and refuse the role's connection.
                schedule.asked(host.isAway ? .unanswered : outcome, at: time.uptime)
            }
            let pause = max(schedule.due - time.uptime, .zero)
            timer?.cancel()
            timer = Task { if await context.pause(pause) { post.yield(nil) } }
        }
    }

    /// Fetches the current roster for a command, unless the connection to the broker is known to be down.
    package func ask() async {
        guard !host.isAway else { return }
        // In a cluster, the broker works while its host is without power.
        _ = try? await time.limit(.seconds(host.cluster == nil ? 600 : 3)) { await update() }
    }

    /// Returns once the broker host has answered.
    package func catchUp() async { while await update() == .unanswered, await context.pause(.seconds(3)) {} }

    /// Ends this node's membership.
    package func leave() async throws { _ = try await host.ask(HostMessage(Farewell.encoded), logsIn: false) }

    private func update(mayReturn: Bool = true, isPushed: Bool = false) async -> RosterSchedule.Outcome {
        do {
            guard let known = try file.read() else { return .answered(hostPushes: false) }
            let shown = known.roster == nil ? [] : known.bytes
            let message = HostMessage(shown, escrow: context.state.escrow.readOrDiscard())
            let answer = try await send(message, isPushed: isPushed)
            try await keep(answer.content)
            if let escrow = answer.escrow, FabricKeyEscrow.isEscrow(escrow), let now = try file.read() {
                try context.state.escrow.write(escrow)
                // The host counts on an escrow only once it was shown.
                _ = try await send(HostMessage(now.bytes, escrow: escrow))
            }
            return .answered(hostPushes: answer.hostPushes)
        } catch let error as FabricError {
            guard mayReturn, !Task.isCancelled else { return .unanswered }
            let readmission = try? await withoutAwaitingCancellation { await host.returns(after: error) }
            guard readmission == .admitted else { return .unanswered }
            context.logger.tell(.brokerLetsIn, "the broker accepts this node's login again")
            return await update(mayReturn: false)
        } catch {
            context.logger.tell(.rosterFailed, "cannot update the member list", because: error)
            return .unanswered
        }
    }

    /// - Parameter isPushed: all members ask at once, so this one first tries to save a login.
    private func send(_ message: HostMessage, isPushed: Bool = false) async throws -> HostMessage {
        @Sendable func ask(logsIn: Bool) async throws -> HostMessage {
            try await RosterExchange.ask(message) { try await host.ask($0, logsIn: logsIn) }
        }
        // The request may get lost in the broker's reload, or wait behind chunks, so it gets little time.
        if isPushed, let answer = try? await time.limit(.seconds(5), { try await ask(logsIn: false) }) { return answer }
        return try await withoutAwaitingCancellation { try await ask(logsIn: true) }
    }

    private func keep(_ told: [UInt8]) async throws {
        try await turn.lock()
        defer { turn.unlock() }
        guard let known = try file.read(), told != known.bytes else { return }
        let new = KnownRoster(told, of: known.fabricKey)
        guard let roster = new.roster, roster.number >= known.roster?.number ?? 0 else { return }
        // At once: a removed member's link must not stay open while its replicas are given up.
        context.friends.learn(roster)
        // Before the file is written, because only the old roster tells who is gone.
        for node in known.roster.map(roster.retired) ?? [] { try await context.retire(node) }
        // Meanwhile, `quloud hub follow` or `quloud join` may have moved the node to another network.
        guard try file.read()?.fabricKey == known.fabricKey else { return }
        try file.write(new)
        // Connections read the file whenever they connect, so nothing has to be reloaded.
        guard let address = roster.addresses.first, known.roster?.addresses.contains(address) == false else { return }
        context.logger.tell(.brokerMoved, "the broker has a new address, \(address)", [.address: .string(address)])
    }
}
