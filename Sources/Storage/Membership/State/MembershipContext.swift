import QuloudCore
import QuloudRuntime
import QuloudSystem

/// What the services of membership work with.
package struct MembershipContext: Sendable {
    let keys: NodeKeys
    let state: StateDirectory
    let friends: FriendBook
    let time: any TimeSource
    let entropy: any Entropy
    let logger: Logger
    let retire: @Sendable (RetiredNode) async throws -> Void
    let grant: @Sendable (Int64, Member) async throws -> Void

    /// - Parameters:
    ///   - retire: stops counting on a node that has left or was replaced.
    ///   - grant: sets a member's quota on this node.
    package init(
        keys: NodeKeys, state: StateDirectory, friends: FriendBook, time: any TimeSource, entropy: any Entropy,
        logger: Logger, retire: @escaping @Sendable (RetiredNode) async throws -> Void,
        grant: @escaping @Sendable (Int64, Member) async throws -> Void = { _, _ in }
    ) {
        self.keys = keys
        self.state = state
        self.friends = friends
        self.time = time
        self.entropy = entropy
        self.logger = logger
        self.retire = retire
        self.grant = grant
    }

    /// Fills `friends` from the files.
    /// - Parameter name: of this machine.
    package func loadFriends(isHost: Bool, name: String) throws {
        // A host's running service knows more than its file.
        if isHost, friends.roster?.host == keys.id { return }
        if !isHost, let roster = try state.roster.read()?.roster { return friends.learn(roster) }
        guard let book = try? state.members.read(), !book.list.members.isEmpty else { return friends.learn(nil) }
        friends.learn(
            Roster(
                number: book.list.number, issued: time.now, host: keys.id, hostName: book.hostName ?? name,
                addresses: [], members: book.list.members))
    }

    /// Sleeps, and returns false once the task is cancelled.
    func pause(_ span: Duration) async -> Bool { (try? await time.sleep(for: span)) != nil }
}
