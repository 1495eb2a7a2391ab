import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudServices
import QuloudSystem

/// A member's side of a fabric: keeps what it is told, and goes back to a broker that has forgotten it.
struct Membership: Sendable {
    private let file: RosterFile
    private let friends: FriendBook
    private let provider: NATSProvider
    private let isAway: @Sendable () -> Bool
    private let isClustered: @Sendable () -> Bool
    private let news: @Sendable () -> AsyncStream<HostNews>
    private let askHost: AskHost
    private let logger: Logger
    private let retirement: @Sendable () throws -> NodeRetirement
    private let time = SystemTime()

    /// nil for whoever runs the broker, and for a node without a role.
    init?(_ assembly: NodeAssembly, logger: Logger) {
        guard let provider = assembly.provider, let file = provider.roster, let broker = assembly.broker,
            let news = assembly.hostNews, let askHost = assembly.askHost
        else { return nil }
        (self.file, self.provider, self.news, self.askHost) = (file, provider, news, askHost)
        (friends, self.logger) = (assembly.friends, logger)
        retirement = { try NodeRetirement(assembly.directory, owner: assembly.owner, holder: assembly.holder) }
        isAway = { broker().isAway }
        isClustered = { broker().cluster != nil }
    }

    /// Runs until cancelled.
    func run() async {
        // An external broker has no host, and may not allow the subscription. `quloud join` reloads the node.
        guard file.isThere else {
            _ = try? await Promise<Void>().value()
            return
        }
        // nil stands for the timer.
        let (events, post) = AsyncStream.makeStream(of: Optional<HostNews>.self, bufferingPolicy: .bufferingNewest(8))
        let listening = Task { for await item in news() { post.yield(item) } }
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
                schedule.asked(isAway() ? .unanswered : outcome, at: time.uptime)
            }
            let pause = max(schedule.due - time.uptime, .zero)
            timer?.cancel()
            timer = Task { if (try? await time.sleep(for: pause)) != nil { post.yield(nil) } }
        }
    }

    /// Fetches the current roster for a command, unless the connection to the broker is known to be down.
    func ask() async {
        guard !isAway() else { return }
        // In a cluster, the broker works while its host is without power.
        _ = try? await time.limit(.seconds(isClustered() ? 3 : 600)) { await update() }
    }

    /// Returns once the broker host has answered.
    func catchUp() async {
        while await update() == .unanswered, (try? await time.sleep(for: .seconds(3))) != nil {}
    }

    /// Uses a short-lived connection of its own, because only a new login shows that the host has forgotten this node.
    /// - Parameter isPushed: all members ask at once, so this one first tries its role's connection and saves a login.
    private func update(mayReturn: Bool = true, isPushed: Bool = false) async -> RosterSchedule.Outcome {
        do {
            guard let known = try file.read() else { return .answered(hostPushes: false) }
            let answer = try await send(HostMessage(known.bytes, escrow: try? file.escrow()), isPushed: isPushed)
            try await keep(answer.content)
            if let escrow = answer.escrow, FabricKeyEscrow.isEscrow(escrow), let now = try file.read() {
                try file.write(escrow: escrow)
                // The host counts on an escrow only once it was shown.
                _ = try await send(HostMessage(now.bytes, escrow: escrow))
            }
            return .answered(hostPushes: answer.hostPushes)
        } catch let error as FabricError {
            guard mayReturn, !Task.isCancelled else { return .unanswered }
            let readmission = try? await Self.abandonIfCancelled { await provider.returns(after: error) }
            guard readmission == .admitted else { return .unanswered }
            logger.tell(.brokerLetsIn, "the broker accepts this node's login again")
            return await update(mayReturn: false)
        } catch {
            guard !Task.isCancelled else { return .unanswered }
            logger.tell(
                .rosterFailed, "cannot update the member list", [.error: .string(Failure(explaining: error).message)])
            return .unanswered
        }
    }

    private func send(_ message: HostMessage, isPushed: Bool = false) async throws -> HostMessage {
        if isPushed, let answer = await sendWithoutLogin(message) { return answer }
        return try await Self.abandonIfCancelled {
            try await RosterExchange.ask(message) { try await provider.askHost($0) }
        }
    }

    /// The request may get lost in the broker's reload, or wait behind chunks, so it gets little time.
    private func sendWithoutLogin(_ message: HostMessage) async -> HostMessage? {
        try? await time.limit(.seconds(5)) { try await RosterExchange.ask(message) { try await askHost($0) } }
    }

    /// A connection attempt cannot be interrupted, so a cancelled caller leaves it to end by itself.
    static func abandonIfCancelled<Value: Sendable>(
        _ work: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let result = Promise<Value>()
        let task = Task {
            do { result.fulfil(.success(try await work())) } catch { result.fulfil(.failure(error)) }
        }
        defer { task.cancel() }
        return try await result.value()
    }

    private func keep(_ told: [UInt8]) async throws {
        try await provider.rosterLock.enter(1)
        defer { provider.rosterLock.leave(1) }
        guard let known = try file.read(), told != known.bytes,
            let roster = try? Roster.verified(told, by: known.fabricKey), roster.number >= known.roster?.number ?? 0
        else { return }
        // At once: a removed member's link must not stay open while its replicas are given up.
        friends.learn(roster)
        // Before the file is written, because only the old roster tells who is gone.
        for node in known.roster.map(roster.retired) ?? [] { try await retirement().retire(node) }
        try file.write(told, of: known.fabricKey)
        // Connections read the file whenever they connect, so nothing has to be reloaded.
        guard let address = roster.addresses.first, known.roster?.addresses.contains(address) == false else { return }
        logger.tell(.brokerMoved, "the broker has a new address, \(address)", [.address: .string(address)])
    }
}

extension NodeRetirement {
    /// A command of its own runs no holder, but still keeps the holder's quotas right.
    init(_ directory: DataDirectory, owner: OwnerRole?, holder: HolderRole?) throws {
        let context = holder?.service.context
        self.init(
            owner: owner?.service, grants: try context?.grants ?? GrantFile(directory).grants(),
            absences: context?.absences)
    }
}
