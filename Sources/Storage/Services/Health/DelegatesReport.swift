package struct DelegatesReport: Codable, Sendable, Equatable {
    /// One entry for each member that this owner has given a repair token.
    package var given: [GivenTokenReport] = []
    /// One entry for each owner whose repair token this node holds.
    package var held: [HeldTokenReport] = []
    /// Why the tokens cannot be listed; nil if they can.
    package var problem: String?

    package init() {}
}

package enum RepairTokenState: String, Codable, Sendable {
    case active, expired, revoked, declined
}

package struct GivenTokenReport: Codable, Sendable, Equatable {
    /// The id of the member's newest token.
    package var token: String
    /// The delegate's node id.
    package var node: String
    package var name: String
    package var state: RepairTokenState
    package var issuedAt: Int64
    package var expiresAt: Int64
    package var revokedAt: Int64?
    /// The token was given before a recovery, so this machine cannot update its list.
    package var isFromEarlierMachine = false
    /// The lease, deletion lock, audit settings or label have changed since the token was given; nil if they have not.
    package var hasOldSettings: Bool?
    /// The delegate is no longer a member, so it repairs nothing.
    package var hasLeft = false
    /// When the delegate last got the whole list of chunks; nil if it never has.
    package var listedAt: Int64?
    /// The delegate's list includes the newest backup.
    package var isCurrent = false
    /// The owner allows the delegate to rebuild erasure-coded pieces.
    package var rebuildsPieces = false
    /// Chunks and pieces on the list that the delegate can repair.
    package var chunks = 0
    /// Erasure-coded pieces on the list that the delegate audits and renews, but cannot repair.
    package var pieces = 0
    /// Why the last update of the list failed; nil if it did not.
    package var problem: String?
    /// Holders that run an older release, and take no part.
    package var olderHolders: [String] = []
    /// Holders that have confirmed all revocations of this member's tokens.
    package var confirmed: [String] = []
    /// Holders that have not, and may still accept a revoked token.
    package var unconfirmed: [String] = []
    /// Members that have not confirmed either, but have never been seen as holders.
    package var otherMembers: [String] = []

    package init(
        token: String, node: String, name: String, state: RepairTokenState, issuedAt: Int64, expiresAt: Int64,
        revokedAt: Int64? = nil
    ) {
        self.token = token
        self.node = node
        self.name = name
        self.state = state
        self.issuedAt = issuedAt
        self.expiresAt = expiresAt
        self.revokedAt = revokedAt
    }
}

package struct HeldTokenReport: Codable, Sendable, Equatable {
    package struct Refusal: Codable, Sendable, Equatable {
        package var holder: String
        /// Such as `token_revoked` or `over_quota`.
        package var reason: String

        package init(holder: String, reason: String) {
            self.holder = holder
            self.reason = reason
        }
    }

    package var token: String
    /// The owner's node id.
    package var node: String
    package var name: String
    package var state: RepairTokenState
    package var expiresAt: Int64
    package var ownerSeenAt: Int64
    /// This node audits and repairs only while the owner is away.
    package var isOwnerAway: Bool
    /// Chunks and pieces on the list.
    package var chunks: Int
    /// When the last regular audit ended; nil if there has been none.
    package var auditedAt: Int64?
    /// Copies that this node has restored under the token.
    package var restored: Int
    /// Chunks that still lacked copies after the last pass, and lost pieces.
    package var unrepaired: Int
    /// Copies that the last pass could not check, because their holders are offline, busy or too old.
    package var unchecked: Int
    /// Requests that holders have refused in the last pass, or since.
    package var refusals: [Refusal]
    /// The owner's last attempt to add to the list was refused for lack of space.
    package var isListRefused: Bool?

    package init(
        token: String, node: String, name: String, state: RepairTokenState, expiresAt: Int64, ownerSeenAt: Int64,
        isOwnerAway: Bool, chunks: Int, auditedAt: Int64? = nil, restored: Int, unrepaired: Int, unchecked: Int,
        refusals: [Refusal], isListRefused: Bool? = nil
    ) {
        self.token = token
        self.node = node
        self.name = name
        self.state = state
        self.expiresAt = expiresAt
        self.ownerSeenAt = ownerSeenAt
        self.isOwnerAway = isOwnerAway
        self.chunks = chunks
        self.auditedAt = auditedAt
        self.restored = restored
        self.unrepaired = unrepaired
        self.unchecked = unchecked
        self.refusals = refusals
        self.isListRefused = isListRefused
    }
}
