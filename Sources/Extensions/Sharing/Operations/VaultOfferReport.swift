import QuloudCore
import QuloudMembership
import QuloudServices

/// What trustees have of one vault for this owner.
package struct VaultOfferReport: Codable, Sendable, Equatable {
    package var vault: String
    package var owner: String
    /// The six verification words of the owner's contact card.
    package var ownerWords: [String]
    package var needed: Int
    package var trustees: Int
    /// Trustees that would disclose their parts now.
    package var ready: Int
    /// At least one trustee has recorded a request for the key.
    package var isAsked: Bool
    /// The trustees report that the access has not started yet.
    package var isEarly: Bool
    /// The trustees report that the access has ended.
    package var isOver: Bool
    /// When enough trustees will disclose their parts, possibly in the past; nil while too few have been asked.
    package var readyAt: Int64?
    package var from: Int64
    package var until: Int64?
    package var delaySeconds: Double
    package var isTransferable: Bool
    /// Trustees that sent an invalid part of the key.
    package var wrong: [String]

    package init(_ offer: VaultOffer, _ node: NodeServices) {
        (vault, owner, ownerWords) = (offer.trust.vault, offer.trust.owner.name, offer.trust.owner.words)
        (needed, trustees) = (offer.trust.needed, offer.trust.trustees.count)
        ready = offer.states.values.count { $0 == .ready }
        isEarly = offer.states.values.contains { if case .early = $0 { true } else { false } }
        isOver = offer.isOver
        isAsked = offer.states.values.contains { $0 != .unasked }
        (readyAt, from) = (offer.readyAt?.milliseconds, offer.entitlement.from.milliseconds)
        (until, delaySeconds) = (offer.entitlement.until?.milliseconds, offer.entitlement.delay.inSeconds)
        isTransferable = offer.entitlement.isTransferable
        wrong = offer.wrong.sorted().map { node.friends.name(of: $0) ?? $0.description }
    }
}
