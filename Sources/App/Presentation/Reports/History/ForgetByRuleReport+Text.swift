import QuloudCore
import QuloudServices

extension ForgetByRuleReport {
    /// Each snapshot with what becomes of it, and why.
    package func text(_ time: TimeText) -> String {
        var table = Table([("set", .left), ("snapshot", .left), ("time", .left), ("keep", .left), ("reasons", .left)])
        for set in sets {
            for judged in set.snapshots {
                table.add([
                    set.name, shortID(judged.snapshot.id), time.date(judged.snapshot.createdAt),
                    judged.reasons.isEmpty ? "no" : "yes", judged.reasons.joined(separator: ", "),
                ])
            }
        }
        let gone = sets.flatMap(\.snapshots).count { $0.reasons.isEmpty }
        let count = HumanText.count(gone, "snapshot")
        return table.text + (isDry ? "would forget \(count)" : "forgot \(count)")
    }

    /// Holders that did not hear of it would bring the snapshots back.
    package var shortfall: Failure? {
        headCopies.flatMap { ForgetReport.shortfall(headCopies: $0, quorum: quorum) }
    }
}
