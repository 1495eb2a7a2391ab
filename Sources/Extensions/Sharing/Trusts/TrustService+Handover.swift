import QuloudCore
import QuloudOwner
import QuloudServices

/// Replacing the trustees of a vault. The old trustees keep their parts until enough new ones have confirmed theirs.
extension TrustService {
    /// Makes `trustees` the holders of a vault's key.
    /// - Throws: `HandoverError` if they cannot replace the current trustees, who then stay.
    func entrust(_ vault: String, to trustees: [NodeID], needed: Int, as owner: String) async throws -> TrustRound {
        try service.requireRight()
        let deeds = GiveDeeds(context)
        try GiveDeeds.check(trustees, needed: needed)
        for (set, reach) in try await setsInStores(of: vault) {
            try service.requireMembers(reach, of: set, to: "give vault \(vault) to trustees")
        }
        let previous = try await context.catalog.trust(of: vault)?.record
        if let previous {
            // A trustee keeps one deed per vault, so offering the new one would already replace a working part.
            let answers = try await deeds.probe(trustees, as: previous.owner)
            if let error = HandoverError(trustees, needed: needed, answers: answers) { throw error }
            try await listenToTrustees(of: vault)
        }
        let record = try await deeds.newTrust(of: vault, to: trustees, needed: needed, as: owner)
        try await service.propose([.trustMade(record)])
        let round = try await tend(vault)
        guard let previous, let error = HandoverError(trustees, needed: needed, answers: round.answers),
            try await isHandingOver(to: record)
        else { return round }
        try await service.propose([.trustMade(previous)])
        _ = try await tend(vault)
        throw error
    }

    /// The sets of a vault whose files its readers cannot fetch, because they do not go to the members.
    func setsInStores(of vault: String) async throws -> [(name: String, reach: Reach)] {
        let epochs = try await context.vaults.all().epochs(of: vault)
        let configured = service.sets.all.filter { $0.vault == vault }.map { (name: $0.name, reach: $0.reach) }
        let newest = try await context.catalog.snapshots().newestOfEach.filter { epochs.contains($0.manifest.epoch) }
        var seen: Set<String> = []
        return (configured + newest.map { (name: $0.notes.set, reach: $0.notes.reach) }).filter {
            !$0.reach.includesMembers && seen.insert($0.name).inserted
        }
    }

    /// Whether readers still depend on other trustees than those of `record`. The vault's list moves to a record's key
    /// only after its trustees have confirmed, so the custody log answers this across restarts.
    func isHandingOver(to record: TrustRecord) async throws -> Bool {
        guard let listed = try await listedEpoch(of: record.vault), listed != record.epoch else { return false }
        let records = try await context.catalog.trustRecords(of: record.vault).map(\.record)
        guard let position = records.lastIndex(where: { $0.epoch == listed }) else { return false }
        return records[position].trustees != record.trustees && records[position...].allSatisfy { $0.needed > 0 }
    }

    /// The epoch whose key leads readers to the vault's list of snapshots.
    func listedEpoch(of vault: String) async throws -> EpochID? {
        let last = try await context.catalog.lastLeaf(of: .vaultListed, about: vault)
        guard case .vaultListed(_, let list)? = try last?.entry().fact else { return nil }
        return list.epoch
    }
}

/// The reason why nodes cannot replace a vault's trustees.
struct HandoverError: Error, Equatable {
    let refusals: [NodeID: DeedHeld.Outcome]
    let silent: [NodeID]
    let confirmed: Int
    let needed: Int

    /// `nil` if no node refuses and at least `needed` have confirmed.
    init?(_ trustees: [NodeID], needed: Int, answers: [DeedHeld]) {
        let outcomes = Dictionary(answers.map { ($0.node, $0.outcome) }, uniquingKeysWith: { $1 })
        refusals = outcomes.filter { $0.value != .held }
        silent = trustees.filter { outcomes[$0] == nil }
        (confirmed, self.needed) = (outcomes.count - refusals.count, needed)
        if refusals.isEmpty, confirmed >= needed { return nil }
    }

    func failure(for vault: String, naming name: (NodeID) -> String) -> Failure {
        let reasons =
            refusals.sorted { $0.key < $1.key }.map { "\(name($0.key)) refused: \($0.value.refusal ?? "")" }
            + silent.map { "\(name($0)) did not answer: it is offline, or it is not a holder" }
        return Failure(
            .failed, ["cannot change the trustees of vault \(vault); the current trustees keep the key"] + reasons,
            hint: "choose holders that are online and have `[holder] trustee = true`")
    }
}
