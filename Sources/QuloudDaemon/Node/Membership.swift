import QuloudCore
import QuloudServices
import QuloudSystem

/// A member's side of a fabric: keeps what it is told, and goes back to a broker that has forgotten it.
struct Membership: Sendable {
    private let file: RosterFile
    private let friends: FriendBook
    private let provider: NATSProvider
    private let askHost: @Sendable ([UInt8]) async throws(FabricError) -> [UInt8]
    private let isAway: @Sendable () -> Bool
    private let logger: Logger
    /// The broker has other addresses from now on.
    private let moved: @Sendable () -> Void
    private let owner: OwnerService?

    private static let usualPause: Duration = .seconds(300)
    private static let pauseWhileAway: Duration = .seconds(5)

    /// nil for whoever runs the broker, and for a node without a role.
    init?(_ assembly: NodeAssembly, logger: Logger, moved: @escaping @Sendable () -> Void) {
        guard let provider = assembly.provider, let file = provider.roster, let askHost = assembly.askHost else {
            return nil
        }
        (self.file, self.provider, self.askHost) = (file, provider, askHost)
        (friends, self.logger, self.moved) = (assembly.friends, logger, moved)
        owner = assembly.owner?.service
        isAway = { assembly.broker?().isAway ?? false }
    }

    /// Runs until cancelled.
    func run() async {
        var next = ContinuousClock.now
        while !Task.isCancelled {
            if isAway() || next <= .now { next = await ask() ? .now + Self.usualPause : .now }
            do { try await Task.sleep(for: Self.pauseWhileAway) } catch { return }
        }
    }

    /// False while the broker is away, or does not know this node.
    @discardableResult
    func ask() async -> Bool {
        guard let known = try? file.read() else { return true }
        do throws(FabricError) {
            await keep(try await askHost(known.bytes), instead: known)
        } catch {
            // Somebody else's broker, and nobody there who knows more.
            if error.kind == .nobody { return true }
            guard error.isOfBroker || error.kind == .denied else { return false }
            if await provider.returns() { logger.tell(.brokerLetsIn, "the broker lets this node in") }
            return false
        }
        return true
    }

    private func keep(_ told: [UInt8], instead known: RosterFile.Content) async {
        guard let roster = try? Roster.verified(told, by: known.fabricKey), told != known.bytes,
            roster.number >= known.roster?.number ?? 0
        else { return }
        do { try file.write(told, of: known.fabricKey) } catch {
            return logger.tell(
                .rosterFailed, "cannot note who is in the fabric", [.error: .string("\(error)")])
        }
        friends.learn(roster)
        // A host that was made anew does not know everybody yet.
        if let old = known.roster, old.host == roster.host {
            let gone = Set(old.members.map(\.node)).subtracting(roster.members.map(\.node))
            if !gone.isEmpty { _ = try? await owner?.giveUp(gone) }
        }
        guard let old = known.roster, !Set(roster.addresses).isSubset(of: old.addresses) else { return }
        logger.tell(
            .brokerMoved, "the broker has another address",
            [.address: .string(roster.addresses.joined(separator: ", "))])
        moved()
    }
}
