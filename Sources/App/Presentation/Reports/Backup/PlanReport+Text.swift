import QuloudCore
import QuloudServices

extension PlanReport {
    package var text: String {
        guard !ways.isEmpty else {
            return "nothing to compare: that takes at least 2 holders, and this node knows of \(nodes); "
                + "run `quloud plan --nodes 5` to see the options with 5\n"
        }
        var table = Table([
            ("option", .left), ("space", .right), ("holders that may fail", .right), ("risk of loss per month", .right),
            ("risk of unavailability", .right),
        ])
        for way in ways {
            table.add([
                way.name + (isCurrent(way) ? " (current)" : ""), "\(Self.factor(way.factor)) ×", "\(way.spare)",
                Self.odds(way.loss), way.absence.map(Self.odds) ?? "–",
            ])
        }
        let there = presence.map { "; they were online for \(Int($0 * 100)) % of the last 30 days" } ?? ""
        return "\(HumanText.count(nodes, "holder")), each with a \(Self.factor(lostPercent)) % chance of being lost "
            + "within a month\(there):\n\n\(table.text)\n\(misfit)\(advice)\n"
    }

    private var misfit: String {
        guard let counts = current.flatMap({ PieceCounts($0) }), counts.total > nodes else { return "" }
        return "The current setting, \"\(counts)\", needs \(counts.total) holders.\n"
    }

    private var advice: String {
        guard let best = ways.first(where: \.isBest) else { return "More holders would make your backups safer." }
        guard !isCurrent(best) else {
            return "Keep the current setting: cheaper options are less safe, or leave no spare holder for a repair."
        }
        let copies = "replicas = \(best.copies ?? quorum)" + (current == nil ? "" : " and pieces = \"none\"")
        let setting = best.pieces.map { "pieces = \"\($0)\"" } ?? copies
        return "The cheapest option as safe as full replicas is [owner] \(setting). It applies to later backups."
    }

    private func isCurrent(_ way: Way) -> Bool { current.map { way.pieces == $0 } ?? (way.copies == quorum) }

    /// One decimal where there is one.
    private static func factor(_ value: Double) -> String {
        let tenths = Int((value * 10).rounded())
        return tenths % 10 == 0 ? "\(tenths / 10)" : "\(tenths / 10).\(tenths % 10)"
    }

    private static func odds(_ chance: Double) -> String {
        if chance < 1e-12 { return "negligible" }
        return chance > 0.05
            ? "\(Int((chance * 100).rounded())) %" : "1 in \(HumanText.number(Int((1 / chance).rounded())))"
    }
}

extension PlanReport.Way {
    fileprivate var name: String { pieces.map { "\($0) pieces" } ?? "\(copies ?? 0) replicas" }
}
