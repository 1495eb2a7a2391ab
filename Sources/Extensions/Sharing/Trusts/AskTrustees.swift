import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudRuntime
import Synchronization

/// Asks nodes for the key to a vault of somebody else that this owner is entitled to. It is put together here, from what as many trustees give as are
/// needed, and kept nowhere.
package struct AskTrustees: Sendable {
    package struct Wish: Sendable {
        package var wish: KeyRequest.Wish
        /// Empty for any.
        package var vault: String
        /// `nil` for any.
        package var owner: ContactCard?
        /// Nobody else is asked; none for all that are known.
        package var nodes: [NodeID]
        package var handover: KeyRequest.Handover?

        package init(
            _ wish: KeyRequest.Wish, vault: String = "", owner: ContactCard? = nil, nodes: [NodeID] = [],
            handover: KeyRequest.Handover? = nil
        ) {
            (self.wish, self.vault, self.owner, self.nodes) = (wish, vault, owner, nodes)
            self.handover = handover
        }

        /// Whoever answers may say anything.
        fileprivate func means(_ trust: VaultTrust) -> Bool {
            (owner.map { $0.signingKey == trust.owner.signingKey } ?? true) && (vault.isEmpty || vault == trust.vault)
        }
    }

    private let context: OwnerContext
    private let name: String
    private let keys: ContactKeys
    private let answerKeys: X25519.KeyPair

    /// - Parameter name: what this owner is called.
    /// - Parameter keys: to ask with, instead of this owner's.
    package init(_ context: OwnerContext, as name: String, keys: ContactKeys? = nil) throws(CryptoError) {
        self.keys = keys ?? context.keys.contact
        (self.context, self.name, answerKeys) = (context, name, try .generate())
    }

    /// How long others have for their answers once there is one that is enough: it may be of an old deed, or of somebody who pretends.
    private static let grace: Duration = .milliseconds(300)

    /// What nodes have for this owner, by vault.
    package func run(_ wish: Wish) async throws -> [VaultOffer] {
        let found = Found()
        let asked = try await nodes(wish)
        try await QuestionRound.run(asked, grace: Self.grace, time: context.time) { try await ask($0, wish, found) }
        return found.offers.withLock(\.self).sorted {
            ($0.trust.owner.name, $0.trust.vault) < ($1.trust.owner.name, $1.trust.vault)
        }
    }

    private final class Found: Sendable {
        let offers = Mutex<[VaultOffer]>([])
    }

    private func nodes(_ wish: Wish) async throws -> [NodeID] {
        guard wish.nodes.isEmpty else { return wish.nodes }
        if try await context.catalog.nodes().isEmpty { _ = try await RollCall(context).run() }
        return try await context.catalog.nodes().sorted { $0.lastSeen > $1.lastSeen }.map(\.id).filter {
            !context.isStranger($0)
        }
    }

    /// True when others need not be waited for: a key is complete, or somebody has what was only looked for.
    private func ask(_ node: NodeID, _ wish: Wish, _ found: Found) async throws -> Bool {
        let timeout = context.settings.placement.headPatience
        let reply = try await context.peers.answer(from: node, .trust, timeout: timeout) {
            let request = KeyRequest(
                context: $0, person: keys.card(of: name).card, wish: wish.wish, owner: wish.owner?.signingKey,
                vault: wish.vault, answerKey: answerKeys.publicKey, handover: wish.handover
            )
            return SentRequest.checked(request.signed(by: keys), by: KeyRequest.verified)
        } accept: {
            bytes, request in
            (try? KeyAnswer.verified(Array(bytes), from: node, request: request)).map { (answer: $0, request: request) }
        }
        guard let (answer, request) = reply else { return false }
        var isEnough = false
        for offer in answer.offers {
            guard let trust = try? VaultTrust.verified(offer.trust), trust.place(of: node) != nil, wish.means(trust),
                offer.entitlement.key == keys.card(of: name).card.signingKey
            else { continue }
            let given = VaultOffer.Given(offer, trust, by: node, to: answerKeys, request: request)
            let isComplete = found.offers.withLock { $0.take(given, trust, offer.entitlement) }
            isEnough = isEnough || isComplete || wish.wish != .take
        }
        return isEnough
    }
}

/// What trustees have of one vault for somebody.
package struct VaultOffer: Sendable {
    enum Given: Sendable {
        case state(KeyState, by: NodeID)
        case part(ThresholdBox.Contribution, by: NodeID)
        /// What came opens nothing: the node lies, or its part is damaged.
        case wrong(by: NodeID)

        init(_ offer: KeyOffer, _ trust: VaultTrust, by node: NodeID, to keys: X25519.KeyPair, request: Bytes32) {
            guard !offer.contribution.isEmpty else {
                self = .state(offer.state, by: node)
                return
            }
            guard
                let part = trust.contribution(in: offer.contribution, offer.trust, by: node, to: keys, request: request)
            else {
                self = .wrong(by: node)
                return
            }
            self = .part(part, by: node)
        }
    }

    package let trust: VaultTrust
    package private(set) var entitlement: Entitlement
    package private(set) var states: [NodeID: KeyState] = [:]
    /// Trustees that gave something wrong.
    package private(set) var wrong: Set<NodeID> = []
    private var parts: [UInt8: ThresholdBox.Contribution] = [:]

    fileprivate init(_ trust: VaultTrust, _ entitlement: Entitlement) {
        (self.trust, self.entitlement) = (trust, entitlement)
    }

    fileprivate mutating func take(_ given: Given) {
        switch given {
        case .state(let state, let node): states[node] = state
        case .part(let part, let node):
            states[node] = .ready
            if let place = trust.place(of: node) { parts[place] = part }
        case .wrong(let node): wrong.insert(node)
        }
    }

    /// Its owner's terms have run out.
    package var isOver: Bool { states.values.contains { if case .over = $0 { true } else { false } } }

    package var isComplete: Bool { parts.count >= trust.needed }

    /// - Throws: `CryptoError.outOfRange` while too few trustees have given their parts.
    func secret() throws(CryptoError) -> SecretBytes { try trust.open(with: parts) }

    /// When as many trustees as are needed will be ready; `nil` while too few of them were asked, or answer.
    package var readyAt: Timestamp? {
        let times = states.values.compactMap { state -> Timestamp? in
            switch state {
            case .ready: Timestamp(milliseconds: 0)
            case .waits(let end): end
            case .early, .over, .unasked: nil
            }
        }.sorted()
        return times.count >= trust.needed ? times[trust.needed - 1] : nil
    }
}

extension [VaultOffer] {
    /// True when it completes a key.
    fileprivate mutating func take(_ given: VaultOffer.Given, _ trust: VaultTrust, _ entitlement: Entitlement) -> Bool {
        let index = firstIndex { $0.trust == trust } ?? endIndex
        if index == endIndex { append(VaultOffer(trust, entitlement)) }
        self[index].take(given)
        return self[index].isComplete
    }
}
