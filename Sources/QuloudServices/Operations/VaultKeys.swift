import QuloudCore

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
                throw Failure(.notFound, "no node is called \(name)", hint: "quloud friends names them")
            }
            return [one]
        }
        let seen = try await asking.run(
            AskTrustees.Wish(.look, vault: vault, owner: card, nodes: asked ?? [])
        ).filter { card != nil || owner == nil || $0.trust.owner.name == owner }
        guard wish != .look, let first = seen.first else { return seen }
        // Nobody is asked for anything before it is sure whose vault it is: anybody can call one so.
        guard Set(seen.map(\.trust.owner)).count == 1 else {
            let owners = Set(seen.map { "\($0.trust.owner.name) (\($0.trust.owner.words.joined(separator: " ")))" })
            throw Failure(
                .usage, "several people have a vault \(vault) for you: \(owners.sorted().joined(separator: "; "))",
                hint: "name one with --of and a file that has the line of the right \"quloud contact\"")
        }
        var next = AskTrustees.Wish(
            wish, vault: vault, owner: first.trust.owner,
            nodes: asked ?? Array(Set(seen.flatMap(\.trust.trustees))).sorted())
        if let successor {
            guard let offer = seen.first(where: { $0.entitlement.isTransferable && !$0.isOver }) else {
                throw Failure(
                    .failed, "you cannot hand on the right to read \(vault)",
                    hint: "ask its owner for \"quloud vault entitle --transferable\"")
            }
            next.handover = KeyRequest.Handover(of: offer.entitlement, to: successor)
        }
        return try await asking.run(next)
    }
}

/// What trustees have of one vault for this owner.
package struct VaultOfferReport: Codable, Sendable, Equatable {
    package var vault: String
    package var owner: String
    /// Six words of the owner's card, to compare.
    package var ownerWords: [String]
    package var needed: Int
    package var trustees: Int
    /// Trustees that would give their parts now.
    package var ready: Int
    /// One of them was asked for the key, and remembers.
    package var isAsked: Bool
    /// Trustees say that the right has not begun, or has ended.
    package var isEarly: Bool
    package var isOver: Bool
    /// When enough of them will; nil while too few were asked. In the past: now.
    package var readyAt: Int64?
    package var from: Int64
    package var until: Int64?
    package var delaySeconds: Double
    package var isTransferable: Bool
    /// Trustees that gave something wrong.
    package var wrong: [String]

    init(_ offer: VaultOffer, _ node: NodeServices) {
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

/// `quloud vault open`: brings a vault of somebody else into a folder.
package struct OpenVaultRequest: Operation {
    package static let name = "open-vault"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    package var owner: String?
    package var trustee: String?
    /// The id of a snapshot, or its beginning; nil for the newest.
    package var snapshot: String?
    /// Absolute.
    package var target: RawText
    package var overwrite: Bool

    package init(
        _ vault: String, of owner: String? = nil, via trustee: String? = nil, snapshot: String? = nil, target: RawText,
        overwrite: Bool = false
    ) {
        (self.vault, self.owner, self.trustee) = (vault, owner, trustee)
        (self.snapshot, self.target, self.overwrite) = (snapshot, target, overwrite)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> OpenedVaultReport {
        let service = try node.owner()
        let offers = try await VaultWish(vault, owner, trustee).offers(.take, in: node)
        guard let best = offers.first(where: \.isComplete) ?? offers.first else { throw TrustError.notEntitled }
        guard best.isComplete else { return OpenedVaultReport(offer: VaultOfferReport(best, node), restore: nil) }
        let (offer, reading, snapshots) = try await newest(of: offers.filter(\.isComplete), in: node)
        let chosen = try choose(among: snapshots)
        let tree = try RestoreRequest.openTarget(target, overwrite: overwrite, in: node)
        var (sum, seconds) = (RestoreProgress(), 0.0)
        for snapshot in chosen {
            let (done, took) = try await service.timed {
                try await reading.restore(snapshot, into: tree, observer: OperationEvent.observer(emit))
            }
            sum.files += done.files
            sum.unchangedFiles += done.unchangedFiles
            sum.bytes += done.bytes
            sum.problems += done.problems
            sum.incomplete += done.incomplete
            seconds += took.inSeconds
        }
        let newest = chosen[chosen.count - 1]
        return OpenedVaultReport(
            offer: VaultOfferReport(offer, node),
            restore: RestoreReport(
                snapshot: newest.id.description, takenAt: newest.createdAt.milliseconds, newer: 0, target: target,
                files: sum.files, unchanged: sum.unchangedFiles, bytes: sum.bytes, problems: sum.problems,
                incomplete: sum.incomplete, missed: 0, seconds: seconds),
            keptUntil: reading.keptUntil?.milliseconds)
    }

    /// A trustee that was away for long may still have the key to an older list.
    private func newest(
        of offers: [VaultOffer], in node: NodeServices
    ) async throws -> (VaultOffer, ReadVault, [Snapshot]) {
        var best: (offer: VaultOffer, reading: ReadVault, number: UInt64, snapshots: [Snapshot])?
        var failure: (any Error)?
        for offer in offers {
            do {
                let reading = try await ReadVault(node.owner().context, offer, over: try await node.openCatalog())
                let (number, snapshots) = try await reading.find()
                if number >= best?.number ?? 0 { best = (offer, reading, number, snapshots) }
            } catch {
                try Task.checkCancellation()
                failure = error
            }
        }
        guard let best else { throw failure ?? VaultReadError.nothing }
        return (best.offer, best.reading, best.snapshots)
    }

    /// The newest of each set, or the one that was named. Not empty.
    private func choose(among snapshots: [Snapshot]) throws -> [Snapshot] {
        guard !snapshots.isEmpty else {
            throw Failure(
                .notFound, "nothing was backed up into this vault yet",
                hint: "or its owner's node has not said so: it does within a minute of a backup")
        }
        guard let name = snapshot, name != "latest" else { return Array(snapshots.reversed()).newestOfEach }
        let found = snapshots.filter { $0.id.description.hasPrefix(name.lowercased()) }
        guard found.count == 1 else {
            let ids = snapshots.prefix(5).map { String($0.id.description.prefix(8)) }.joined(separator: ", ")
            throw Failure(.notFound, "the vault has no snapshot \(name)", hint: "its newest ones are \(ids)")
        }
        return found
    }
}

package struct OpenedVaultReport: Codable, Sendable, Equatable {
    package var offer: VaultOfferReport
    /// nil while too few trustees give their parts.
    package var restore: RestoreReport?
    /// Until when holders have promised to store what was fetched, if the owner renews nothing.
    package var keptUntil: Int64?
}
