import QuloudCore
import QuloudDelegation
import QuloudOwner
import QuloudServices
import QuloudTestKit

/// The last act of some stories: a holder is lost while the owner is away, and a delegate is in charge.
extension GreenWorld {
    func playDelegation() async throws {
        guard let delegate = draw({ $0.one(of: holders.filter { !$0.isOff }) }) else { return }
        stage.log("\(delegate.name) gets a repair token")
        let addition = AddDelegateRequest(delegate.name, for: .seconds(90 * 86_400))
        guard (try? await owner.perform(addition)) != nil else { return }
        if let episode = draw({ $0.one(of: GreenEpisode.allCases) }) {
            stage.log(episode.rawValue)
            try await play(episode)
        }
        guard holders.contains(where: { $0.name == delegate.name && !$0.isOff }) else { return try await examine() }
        if try await token()?.isFromEarlierMachine != false { try await owner.perform(addition) }
        try await editAndBackUp(someSet())
        try await runSchedule()
        let isRevoked = draw { $0.chance(0.15) }
        if isRevoked { try await owner.perform(RevokeDelegateRequest(delegate.name)) }
        // The schedule may have moved copies since the last update, which status does not promise to have sent.
        try await owner.repair?.handle(.backedUpWithoutDaemon, of: owner.service)
        let isCovered = try await token().map { $0.isCurrent && $0.problem == nil } ?? false
        let restored = try await stayAway(from: delegate, isCovered: isCovered)
        guard restored.isEmpty || !isRevoked else { throw failure("a revoked token has made copies") }
        if isRevoked { reach(.tokenRevoked) }
        try await comeBack(to: restored)
        try await examine()
        if !isRevoked, draw({ $0.chance(0.3) }) { try await checkHealthyIsGreen() }
    }

    private func token() async throws -> GivenTokenReport? { try await owner.perform(DelegatesRequest()).given.first }

    /// Returns the copies that the delegate has made.
    private func stayAway(from delegate: GreenHolder, isCovered: Bool) async throws -> Set<ReplicaID> {
        stage.log("the owner goes away")
        owner.end()
        if let lost = draw({ $0.one(of: holders.filter { $0.name != delegate.name }) }) {
            stage.log("  \(lost.name) is lost")
            lostHolders.insert(lost.member.node)
            (hasUnseenAbsence, mayHaveLostData) = (true, true)
            try await replace(lost)
        }
        let before = try await holdings()
        let service = try delegate.ownerRole(on: stage)
        for _ in 0..<Int(plan.settings.grace / LossRule.gapMax) + 2 {
            try await delegate.repair?.repairForOthers(as: service)
            stage.scheduler.pass(LossRule.gapMax)
        }
        let after = try await holdings()
        guard before.allSatisfy({ $0.value != .stored || after[$0.key] == .stored }) else {
            throw failure("a copy was deleted while the owner was away")
        }
        let restored = Set(after.filter { $0.value == .stored && before[$0.key] != .stored }.keys)
        stage.log("  \(delegate.name) has restored \(restored.count) copies")
        if isCovered { try await checkRedundancy(before: before, restored: restored) }
        return restored
    }

    private func checkRedundancy(before: [ReplicaID: Holding.State], restored: Set<ReplicaID>) async throws {
        let online = holders.filter { !$0.isOff }.map(\.member.node)
        let chunks = try await owner.disk.catalog.chunks(Set(before.keys.map(\.chunk)).sorted())
        let replicas = try await owner.disk.catalog.replicas(of: chunks.keys.sorted())
        let shares = try await owner.service.context.vaults.all().shares
        for (id, chunk) in chunks.sorted(by: { $0.key < $1.key }) {
            let new = restored.count { $0.chunk == id }
            let listed = replicas[id, default: []].count { $0.state.counts && before[$0.id] == .stored }
            let states = online.map { before[ReplicaID(id, at: $0)] }
            let canRepair = chunk.piece == nil && !shares.contains(chunk.epoch) && listed > 0
            let wanted = canRepair ? min(chunk.quorum, states.count { $0 != .trashed }) : 0
            guard states.count(where: { $0 == .stored }) + new >= wanted, new == 0 || listed + new <= chunk.quorum
            else {
                throw failure("chunk \(id.short) had \(listed) of \(chunk.quorum) copies, and the delegate made \(new)")
            }
        }
        if !restored.isEmpty { reach(.delegateRepaired) }
    }

    private func comeBack(to restored: Set<ReplicaID>) async throws {
        stage.log("the owner is back")
        try await restart(on: owner.disk)
        try await runSchedule()
        let ids = Set(restored.map(\.chunk)).sorted()
        let replicas = try await owner.disk.catalog.replicas(of: ids)
        // The schedule may have pruned a chunk since.
        let unknown = restored.filter { copy in replicas[copy.chunk].map { !$0.contains { $0.id == copy } } ?? false }
        guard unknown.isEmpty else { throw failure("the owner has not learnt of \(unknown.count) restored copies") }
        if !restored.isEmpty { reach(.repairsLearnt) }
    }

    /// What the holders that are switched on really have.
    private func holdings() async throws -> [ReplicaID: Holding.State] {
        var states: [ReplicaID: Holding.State] = [:]
        for holder in holders where !holder.isOff {
            for holding in try await holder.index.holdings(after: nil, limit: 1_000_000) {
                states[ReplicaID(holding.chunk, at: holder.member.node)] = holding.state
            }
        }
        return states
    }

    private func failure(_ text: String) -> Violation {
        Violation(invariant: Invariant.greenIsTrue.rawValue, text: "delegated repair: \(text)")
    }
}
