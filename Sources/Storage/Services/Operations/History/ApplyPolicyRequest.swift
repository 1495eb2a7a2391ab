import QuloudCore
import QuloudOwner

/// `quloud forget --keep-…`: applies a retention policy once. An operation of its own, because an older daemon would
/// skip an unknown field of `ForgetByRuleRequest` and apply the configured policies instead.
package struct ApplyPolicyRequest: Operation {
    package static let name = "apply-policy"
    package static let fabricNeed = FabricNeed.always

    package var rule: KeepRule
    /// Empty: all snapshots.
    package var sets: [String]
    package var isDry: Bool

    package init(_ rule: KeepRule, sets: [String], isDry: Bool) {
        (self.rule, self.sets, self.isDry) = (rule, sets, isDry)
    }

    package func check(in node: NodeServices) async throws {
        _ = try series(in: await node.owner().context.catalog.snapshots())
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ForgetByRuleReport {
        let owner = try node.owner()
        var report = ForgetByRuleReport(isDry: isDry, sets: [], quorum: owner.context.settings.headQuorum)
        for own in try series(in: await owner.context.catalog.snapshots()) {
            let result = try await owner.forget(
                among: own, by: rule, isDry: isDry, observer: OperationEvent.observer(emit))
            report.add(result, called: own[0].seriesName)
        }
        return report
    }

    /// The snapshots of each set and, as in restic, the others by host and folders.
    func series(in all: [Snapshot]) throws(Failure) -> [[Snapshot]] {
        if let unknown = sets.first(where: { set in !all.contains { $0.notes.set == set } }) {
            throw DatedSelector.noSnapshots(of: unknown)
        }
        let chosen = all.filter { sets.isEmpty || sets.contains($0.notes.set) }
        if rule.hasOnlyTags, !chosen.isEmpty,
            !chosen.contains(where: { $0.notes.tags.contains(where: rule.tags.contains) })
        {
            throw Failure(
                .usage, "no snapshot has the tag \(rule.tags.joined(separator: " or ")); nothing was forgotten",
                hint: "check the tag, or use --keep-last 1 to keep only the newest snapshot")
        }
        let groups = Dictionary(grouping: chosen) { snapshot -> [[UInt8]] in
            guard snapshot.notes.set.isEmpty else { return [Array(snapshot.notes.set.utf8)] }
            return [[], Array(snapshot.host.utf8), Array(snapshot.series.key.utf8)]
        }
        return groups.values.sorted { $0[0].number < $1[0].number }
    }
}
