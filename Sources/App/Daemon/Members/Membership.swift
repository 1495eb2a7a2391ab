import QuloudCore
import QuloudHolder
import QuloudServices
import QuloudSystem

/// A member's side of a fabric: keeps what it is told, and goes back to a broker that has forgotten it.
struct Membership: Sendable {
    private let file: RosterFile
    private let friends: FriendBook
    private let provider: NATSProvider
    private let isAway: @Sendable () -> Bool
    private let logger: Logger
    /// The broker has other addresses from now on.
    private let moved: @Sendable () -> Void
    private let retirement: @Sendable () throws -> NodeRetirement

    private static let usualPause: Duration = .seconds(300)
    private static let pauseWhileAway: Duration = .seconds(3)
    private static let tick: Duration = .seconds(1)

    /// nil for whoever runs the broker, and for a node without a role.
    init?(_ assembly: NodeAssembly, logger: Logger, moved: @escaping @Sendable () -> Void) {
        guard let provider = assembly.provider, let file = provider.roster, assembly.broker != nil else { return nil }
        (self.file, self.provider) = (file, provider)
        (friends, self.logger, self.moved) = (assembly.friends, logger, moved)
        retirement = { try NodeRetirement(assembly.directory, owner: assembly.owner, holder: assembly.holder) }
        isAway = { assembly.broker?().isAway ?? false }
    }

    /// Runs until cancelled.
    func run() async {
        var next = ContinuousClock.now
        while !Task.isCancelled {
            // The host may be another one when the broker is back, or have other words.
            if isAway() { next = min(next, .now + Self.pauseWhileAway) }
            if next <= .now {
                let isAnswered = await ask()
                next = .now + (isAnswered ? Self.usualPause : Self.pauseWhileAway)
            }
            do { try await Task.sleep(for: Self.tick) } catch { return }
        }
    }

    /// False when it has to be repeated: the host did not answer, or does not know this node.
    @discardableResult
    func ask(mayReturn: Bool = true) async -> Bool {
        guard let known = try? file.read() else { return true }
        do {
            let answer = try await provider.askHost(HostMessage(known.bytes, escrow: try? file.escrow()))
            try await keep(answer.content, instead: known)
            if let escrow = answer.escrow, FabricKeyEscrow.isEscrow(escrow), let now = try file.read() {
                try file.write(escrow: escrow)
                // The host counts on an escrow only once it was shown.
                _ = try await provider.askHost(HostMessage(now.bytes, escrow: escrow))
            }
            return true
        } catch let error as FabricError {
            guard mayReturn, await provider.returns(after: error) == .admitted else { return false }
            logger.tell(.brokerLetsIn, "the broker accepts this node's login again")
            return await ask(mayReturn: false)
        } catch {
            logger.tell(
                .rosterFailed, "cannot update the member list", [.error: .string(Failure(explaining: error).message)])
            return false
        }
    }

    private func keep(_ told: [UInt8], instead known: RosterFile.Content) async throws {
        guard let roster = try? Roster.verified(told, by: known.fabricKey), told != known.bytes,
            roster.number >= known.roster?.number ?? 0
        else { return }
        // First, because only the old roster tells who is gone.
        for node in known.roster.map(roster.retired) ?? [] { try await retirement().retire(node) }
        try file.write(told, of: known.fabricKey)
        friends.learn(roster)
        guard let old = known.roster, !Set(roster.addresses).isSubset(of: old.addresses) else { return }
        let addresses = roster.addresses.joined(separator: ", ")
        logger.tell(
            .brokerMoved, "the broker's address has changed; it is now at \(addresses)", [.address: .string(addresses)])
        moved()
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
