import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudServices

/// What somebody wants to read, as it was typed.
package struct VaultWish {
    private let vault: String
    private let owner: String?
    private let trustee: String?
    private let passphrase: PassphraseKey?

    package init(_ vault: String, _ owner: String?, _ trustee: String?, _ passphrase: PassphraseKey? = nil) {
        (self.vault, self.owner, self.trustee, self.passphrase) = (vault, owner, trustee, passphrase)
    }

    func offers(
        _ wish: KeyRequest.Wish, in node: NodeServices, successor: ContactCard? = nil
    ) async throws -> [VaultOffer] {
        let asking = try AskTrustees(node.owner().context, as: node.host, keys: passphrase?.keys())
        let card = owner.flatMap { try? ContactCard(text: $0) }
        let asked: [NodeID]? = try trustee.map { [try node.peer(called: $0)] }
        func look(at nodes: [NodeID]) async throws -> [VaultOffer] {
            try await asking.run(AskTrustees.Wish(.look, vault: vault, owner: card, nodes: nodes))
                .filter { card != nil || owner == nil || $0.trust.owner.name == owner }
        }
        var seen = try await look(at: asked ?? [])
        if seen.isEmpty, asked == nil {
            // The catalog lacks this node itself, and the members that joined since the last roll call.
            let known = try await node.owner().context.catalog.nodes().map(\.id)
            let others = try await node.possibleTrustees().subtracting(known)
            if !others.isEmpty { seen = try await look(at: others.sorted()) }
        }
        guard wish != .look, let first = seen.first else { return seen }
        // Nobody is asked for anything before it is sure whose vault it is: anybody can call one so.
        guard Set(seen.map(\.trust.owner)).count == 1 else {
            let owners = Set(seen.map { "\($0.trust.owner.name) (\($0.trust.owner.words.joined(separator: " ")))" })
            throw Failure(
                .usage,
                "several owners have given you access to a vault named \(vault): "
                    + "\(owners.sorted().joined(separator: "; "))",
                hint: "choose one with `--of FILE`, where FILE contains that owner's card from `quloud contact`")
        }
        var next = AskTrustees.Wish(
            wish, vault: vault, owner: first.trust.owner,
            nodes: asked ?? Array(Set(seen.flatMap(\.trust.trustees))).sorted())
        if let successor {
            guard let offer = seen.first(where: { $0.entitlement.isTransferable && !$0.isOver }) else {
                throw Failure(
                    .failed, "your access to vault \(vault) cannot be transferred",
                    hint: "ask its owner to entitle you with `quloud vault entitle --transferable`")
            }
            guard successor.signingKey != offer.entitlement.key else {
                throw Failure(
                    .usage, "this is your own contact card", hint: "give the card of the person who is to take over")
            }
            next.handover = KeyRequest.Handover(of: offer.entitlement, to: successor)
        }
        return try await asking.run(next)
    }
}

/// A vault of somebody else, with its key.
package struct OpenedVault: Sendable {
    package let offer: VaultOffer
    package let reading: ReadVault
    /// The newest first.
    package let snapshots: [Snapshot]
}

extension VaultWish {
    /// Takes the key from the trustees. Without enough parts of it, there is only the offer.
    package func open(in node: NodeServices) async throws -> (offer: VaultOffer, vault: OpenedVault?) {
        let offers = try await offers(.take, in: node)
        guard let first = offers.first else {
            throw passphrase == nil ? TrustError.notEntitled.failure : PassphraseKey.unknown
        }
        var (best, failure): ((vault: OpenedVault, number: UInt64)?, (any Error)?) = (nil, nil)
        // A trustee that was away for long may still have the key to an older list.
        for offer in offers where offer.isComplete {
            do {
                let reading = try await ReadVault(node.owner().context, offer, over: try await node.openCatalog())
                let (number, snapshots) = try await reading.find()
                if number >= best?.number ?? 0 {
                    best = (OpenedVault(offer: offer, reading: reading, snapshots: snapshots), number)
                }
            } catch {
                try Task.checkCancellation()
                failure = error
            }
        }
        if best == nil, let failure { throw failure }
        return (best?.vault.offer ?? first, best?.vault)
    }
}

extension NodeServices {
    /// The node that people mean by a member's name or a full id.
    package func peer(called name: String, hint: String = "run `quloud friends` to list the members") throws -> NodeID {
        guard let found = friends.node(called: name) ?? NodeID(hex: name) else {
            throw Failure(.notFound, "there is no member named \(name)", hint: hint)
        }
        return found
    }

    /// Every node that may be a trustee, by the newest member list or by a new roll call.
    package func possibleTrustees() async throws -> Set<NodeID> {
        let context = try owner().context
        await askForFriends()
        var nodes = Set((friends.roster?.names ?? [:]).keys)
        if nodes.isEmpty {
            _ = try await RollCall(context).run(asksEverybody: true)
            nodes = Set(try await context.catalog.nodes().map(\.id))
        }
        return holder == nil ? nodes.subtracting([node]) : nodes.union([node])
    }
}

extension OwnerContext {
    /// Only the broker can find another owner's data, and its reader should not wait for minutes to learn that.
    func requireBroker(to action: String) async throws {
        guard try await client.isBrokerAway(for: .seconds(20)) else { return }
        throw Failure(
            .fabricUnreachable, "cannot \(action), because the broker is unreachable",
            hint: "try again when the broker host is back")
    }
}
