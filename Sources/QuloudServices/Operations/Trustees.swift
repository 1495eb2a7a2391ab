import QuloudCore

/// `quloud vault trust`: which nodes hold the key to a vault together.
package struct TrustVaultRequest: Operation {
    package static let name = "trust-vault"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// Names of friends, or ids; none: nobody from now on.
    package var trustees: [String]
    /// nil: more than half of them.
    package var needed: Int?
    /// What this owner is called to readers; nil for the machine's name.
    package var owner: String?

    package init(_ vault: String, trustees: [String], needed: Int? = nil, owner: String? = nil) {
        (self.vault, self.trustees, self.needed, self.owner) = (vault, trustees, needed, owner)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let service = try node.owner()
        guard !trustees.isEmpty else {
            return TrustReport(vault, try await TrustService(service).endTrust(of: vault), node)
        }
        await node.askForFriends()
        let nodes = try await resolve(node, service)
        do {
            let round = try await TrustService(service).entrust(
                vault, to: nodes, needed: needed ?? nodes.count / 2 + 1, as: owner ?? node.host)
            return TrustReport(vault, round, node)
        } catch let error as HandoverError {
            let names = Dictionary(zip(nodes, trustees), uniquingKeysWith: { $1 })
            throw error.failure(for: vault) { names[$0] ?? $0.short }
        }
    }

    private func resolve(_ node: NodeServices, _ service: OwnerService) async throws -> [NodeID] {
        // Nodes give themselves labels: where friends have names, only these count.
        let known = node.friends.roster == nil ? try await service.context.catalog.nodes() : []
        return try trustees.map { name in
            let labelled = known.filter { $0.label == name }
            guard
                let one = node.friends.node(called: name) ?? NodeID(hex: name)
                    ?? (labelled.count == 1 ? labelled[0].id : nil)
            else {
                throw Failure(
                    .notFound, labelled.isEmpty ? "no friend is called \(name)" : "several nodes are called \(name)",
                    hint: "quloud friends names them; the whole id of a node works, too")
            }
            guard one != node.node else {
                throw Failure(
                    .usage, "this node cannot be its own trustee",
                    hint: "name nodes of friends: they are there without you")
            }
            return one
        }
    }
}

/// Who holds the key to a vault, and who may have it.
package struct TrustReport: Codable, Sendable, Equatable {
    package struct Trustee: Codable, Sendable, Equatable {
        package var node: String
        package var name: String?
        /// It has the newest deed. What was ended may still be given by those that have not.
        package var isInformed: Bool
        /// Why it does not take the deed; nil when it does, or did not answer.
        package var refusal: String?
    }
    package var vault: String
    /// 0: nobody.
    package var needed: Int
    package var trustees: [Trustee]
    package var readers: [EntitlementReport]
    /// Former trustees that did not say yet that they have forgotten their parts: names or ids.
    package var former: [String]
    /// Of the card of somebody new, to compare.
    package var cardWords: [String]?
    /// After a veto: how many trustees had already given their parts.
    package var partsGiven: Int?
    /// After a veto: set if those parts were enough to open the vault.
    package var disclosure: KeyDisclosure?

    init(_ vault: String, _ round: TrustRound, _ node: NodeServices) {
        self.vault = vault
        needed = round.record?.needed ?? 0
        let (informed, answers) = (round.informed, round.answers)
        trustees = (round.record?.trustees ?? []).map { one in
            Trustee(
                node: one.description, name: node.friends.name(of: one), isInformed: informed.contains(one),
                refusal: answers.first { $0.node == one }?.outcome.refusal)
        }
        readers = round.entitlements.map { EntitlementReport($0, to: vault) }
        former = round.untold.sorted().map { node.friends.name(of: $0) ?? $0.description }
    }

    /// What was ended holds once so few are left that were not told that they cannot give the key.
    package var isSettled: Bool {
        former.isEmpty && trustees.count { !$0.isInformed } + (partsGiven ?? 0) < max(needed, 1)
    }
}

extension DeedHeld.Outcome {
    var refusal: String? {
        switch self {
        case .held: nil
        case .older: "it has a newer deed, or saw a longer history of this owner"
        case .wrongPart: "its part of the key came damaged"
        case .full: "it keeps no more deeds of this member"
        case .unwilling: "it is no trustee: [holder] trustee is false there"
        }
    }
}

/// `quloud vault entitle`: somebody may have the key to a vault.
package struct EntitleRequest: Operation {
    package static let name = "entitle"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// The text of a `ContactCard`.
    package var card: String
    package var from: Int64?
    package var until: Int64?
    package var delaySeconds: Double
    package var isTransferable: Bool

    package init(
        _ card: String, to vault: String, from: Int64? = nil, until: Int64? = nil, delay: Duration = .zero,
        isTransferable: Bool = false
    ) {
        (self.vault, self.card, self.from, self.until) = (vault, card, from, until)
        (delaySeconds, self.isTransferable) = (delay.inSeconds, isTransferable)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let owner = try node.owner()
        let (card, now) = (try ContactCard(text: card), owner.context.time.now)
        let start = from.map { Timestamp(milliseconds: $0) } ?? now
        let end = until.map { Timestamp(milliseconds: $0) }
        if let end, end <= max(now, start) {
            throw Failure(.usage, "that is over before it begins", hint: "take a later day for --until")
        }
        // Nobody renews what is stored once the owner is dead.
        let lease = owner.context.settings.lease.inSeconds
        guard delaySeconds >= 0, delaySeconds + max(0, start.since(now).inSeconds) <= lease / 2 else {
            throw Failure(
                .usage,
                "friends may have deleted your data by then: they keep it for \(Int(lease / 2 / 86_400)) days without your node",
                hint: "take a shorter --delay or an earlier --from, or raise [owner] lease")
        }
        let entitlement = Entitlement(
            id: EntitlementID(owner.context.entropy.uint64()), to: card.name, key: card.signingKey, from: start,
            until: end, delay: .seconds(Int64(delaySeconds.rounded(.up))), isTransferable: isTransferable)
        var report = TrustReport(vault, try await TrustService(owner).entitle(entitlement, to: vault), node)
        report.cardWords = card.words
        return report
    }
}

/// `quloud vault entitle --end`: whoever had the key reads nothing new.
package struct EndEntitlementRequest: Operation {
    package static let name = "end-entitlement"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// The id of the entitlement or its beginning, or the person's name.
    package var person: String
    package init(_ person: String, to vault: String) { (self.vault, self.person) = (vault, person) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let owner = try node.owner()
        let all = try await TrustService(owner).requiredTrust(of: vault).entitlements
        let found = all.filter { $0.name == person || (person.count >= 3 && $0.id.hex.hasPrefix(person.lowercased())) }
        guard let one = found.first, found.count == 1 else {
            throw Failure(
                .notFound, "\(found.isEmpty ? "nobody" : "more than one person") called \(person) may read \(vault)",
                hint: "quloud vault list shows who may, and ids")
        }
        return TrustReport(vault, try await TrustService(owner).end(one.id, to: vault), node)
    }
}

/// `quloud requests`: who came to trustees for a key.
package struct KeyRequestsRequest: Operation {
    package static let name = "key-requests"
    package static let fabricNeed = FabricNeed.always

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [KeyRequestReport] {
        let owner = try node.owner()
        try await TrustService(owner).tendTrusts()
        return try TrustService(owner).trusts.requests.map { KeyRequestReport($0) }
    }
}

/// `quloud requests veto`: trustees forget that somebody asked.
package struct VetoRequest: Operation {
    package static let name = "veto"
    package static let fabricNeed = FabricNeed.always

    /// The id of the entitlement, or its beginning.
    package var request: String
    package init(_ request: String) { self.request = request }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> TrustReport {
        let owner = try node.owner()
        let found = try await owner.context.catalog.entitlements().filter {
            !request.isEmpty && $0.entitlement.id.hex.hasPrefix(request.lowercased())
        }
        guard let one = found.first, found.count == 1 else {
            throw Failure(
                .notFound, found.isEmpty ? "nobody asks as \(request)" : "\(request) begins \(found.count) ids",
                hint: "quloud requests shows who asks, and ids")
        }
        let (round, given) = try await TrustService(owner).veto(one.entitlement.id, to: one.vault)
        var report = TrustReport(one.vault, round, node)
        report.partsGiven = given.count
        report.disclosure = round.record.flatMap { KeyDisclosure(one.entitlement, of: $0, parts: given) }
        return report
    }
}

/// `quloud releases`: who got which key, and from whom, as the custody log has it.
package struct KeyReleasesRequest: Operation {
    package static let name = "key-releases"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [KeyReleaseReport] {
        let catalog = try node.owner().context.catalog
        var entries = try await catalog.proposals(limit: .max).map(\.entry)
        for id in try await catalog.subjects(of: .keyGiven) {
            entries += try await catalog.entries(.keyGiven, about: id)
        }
        var named: [EntitlementID: [(vault: String, name: String, since: Timestamp)]] = [:]
        for id in try await catalog.subjects(of: .entitled) {
            for entry in try await catalog.entries(.entitled, about: id) {
                guard case .entitled(let vault, let one) = entry.fact else { continue }
                named[one.id, default: []].append((vault, one.name, entry.at))
            }
        }
        return entries.compactMap { entry in
            guard case .keyGiven(let id, let trustee, let moment) = entry.fact else { return nil }
            // The right may have been transferred since.
            let reader = named[id]?.last { $0.since <= moment } ?? named[id]?.first
            return KeyReleaseReport(
                vault: reader?.vault ?? "", person: reader?.name ?? id.hex, trustee: trustee.description,
                trusteeName: node.friends.name(of: trustee), at: moment.milliseconds)
        }.sorted { ($0.at, $0.trustee) < ($1.at, $1.trustee) }
    }
}

package struct KeyReleaseReport: Codable, Sendable, Equatable {
    package var vault: String
    package var person: String
    package var trustee: String
    package var trusteeName: String?
    package var at: Int64
}
