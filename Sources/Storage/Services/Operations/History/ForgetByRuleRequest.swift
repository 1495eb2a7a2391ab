import QuloudCore
import QuloudOwner

/// `quloud forget --policy`: what the rules of the sets do not keep leaves the history.
package struct ForgetByRuleRequest: Operation {
    package static let name = "forget-by-rule"
    package static let fabricNeed = FabricNeed.always

    static let noPolicy = Failure(
        .usage, "no backup set has a retention policy",
        hint: "add one, for example with `quloud sets edit NAME --keep-daily 7 --keep-monthly 12`")

    /// Empty: all that have a rule.
    package var sets: [String]
    /// Only tells what would go.
    package var isDry: Bool

    package init(sets: [String] = [], isDry: Bool = false) {
        self.sets = sets
        self.isDry = isDry
    }

    package func check(in node: NodeServices) async throws { _ = try chosen(node.owner()) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ForgetByRuleReport {
        let owner = try node.owner()
        var report = ForgetByRuleReport(isDry: isDry, sets: [], quorum: owner.context.settings.headQuorum)
        for set in try chosen(owner) {
            let result = try await owner.forgetByRule(of: set, isDry: isDry, observer: OperationEvent.observer(emit))
            report.add(result, called: set.name)
        }
        return report
    }

    private func chosen(_ owner: OwnerService) throws -> [BackupSet] {
        let ruled = try sets.isEmpty ? owner.sets.all.filter { !$0.keep.isEmpty } : sets.map(owner.sets.named)
        guard !ruled.isEmpty else { throw Self.noPolicy }
        if !isDry, let set = ruled.first(where: { owner.sources.isUndecided.value($0.name) }) {
            throw Failure(
                .failed, "nothing was forgotten, because a recovery has left the policy of \(set.name) in doubt",
                hint: "`quloud status` says how to settle that")
        }
        return ruled
    }
}

package struct ForgetByRuleReport: Codable, Sendable, Equatable {
    package struct Judged: Codable, Sendable, Equatable {
        package var snapshot: SnapshotReport
        /// Why the snapshot is kept; empty if it is forgotten.
        package var reasons: [String]
    }
    package struct Ruled: Codable, Sendable, Equatable {
        package var name: String
        package var snapshots: [Judged]
    }
    package var isDry: Bool
    package var sets: [Ruled]
    package var quorum: Int
    /// Holders that have the updated catalog head; nil if nothing was forgotten.
    package var headCopies: Int?

    mutating func add(_ result: OwnerService.Forgetting, called name: String) {
        let judged = result.verdicts.map { Judged(snapshot: SnapshotReport($0.snapshot), reasons: $0.reasons) }
        sets.append(Ruled(name: name, snapshots: judged))
        if let copies = result.headCopies { headCopies = min(copies, headCopies ?? copies) }
    }
}
