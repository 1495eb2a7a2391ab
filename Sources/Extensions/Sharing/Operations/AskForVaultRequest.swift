import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud vault request`: asks trustees for the key to a vault of somebody else.
package struct AskForVaultRequest: Operation {
    package static let name = "ask-for-vault"
    package static let fabricNeed = FabricNeed.always

    /// Empty: shows what there is, and asks for nothing.
    package var vault: String
    /// Whose it is: the text of a contact card, or a name; nil for anybody.
    package var owner: String?
    /// A node that is asked, and no other; nil for all.
    package var trustee: String?
    /// The text of a card: hands the right on to that person.
    package var successor: String?

    package init(_ vault: String, of owner: String? = nil, via trustee: String? = nil, successor: String? = nil) {
        (self.vault, self.owner, self.trustee, self.successor) = (vault, owner, trustee, successor)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [VaultOfferReport] {
        let wish: KeyRequest.Wish = successor != nil ? .handOn : vault.isEmpty ? .look : .ask
        let offers = try await VaultWish(vault, owner, trustee).offers(
            wish, in: node, successor: try successor.map { try ContactCard(text: $0) })
        if !vault.isEmpty, offers.isEmpty { throw TrustError.notEntitled }
        return offers.map { VaultOfferReport($0, node) }
    }
}

/// What somebody wants to read, as it was typed.
struct VaultWish {
    private let vault: String
    private let owner: String?
    private let trustee: String?

    init(_ vault: String, _ owner: String?, _ trustee: String?) {
        (self.vault, self.owner, self.trustee) = (vault, owner, trustee)
    }

    func offers(
        _ wish: KeyRequest.Wish, in node: NodeServices, successor: ContactCard? = nil
    ) async throws -> [VaultOffer] {
        let asking = try AskTrustees(node.owner().context, as: node.host)
        let card = owner.flatMap { try? ContactCard(text: $0) }
        let asked = try trustee.map { name in
            guard let one = node.friends.node(called: name) ?? NodeID(hex: name) else {
                throw Failure(
                    .notFound, "there is no peer named \(name)", hint: "run `quloud friends` to list the peers")
            }
            return [one]
        }
        func look(at nodes: [NodeID]) async throws -> [VaultOffer] {
            try await asking.run(AskTrustees.Wish(.look, vault: vault, owner: card, nodes: nodes))
                .filter { card != nil || owner == nil || $0.trust.owner.name == owner }
        }
        var seen = try await look(at: asked ?? [])
        if seen.isEmpty, asked == nil, let names = node.friends.roster?.names {
            // The catalog lacks the members that joined since the last roll call.
            let known = try await node.owner().context.catalog.nodes().map(\.id)
            let newcomers = Set(names.keys).subtracting(known + [node.node])
            if !newcomers.isEmpty { seen = try await look(at: newcomers.sorted()) }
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
            next.handover = KeyRequest.Handover(of: offer.entitlement, to: successor)
        }
        return try await asking.run(next)
    }
}
