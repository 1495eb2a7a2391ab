import QuloudCore
import QuloudServices

extension PlanReport {
    package var text: String {
        guard !ways.isEmpty else {
            return
                "a choice takes two other nodes, and this one knows of \(nodes): quloud plan --nodes 5 shows what five would allow\n"
        }
        var table = Table([
            ("", .left), ("takes", .right), ("may be lost", .right), ("something lost in a month", .right),
            ("not all there just now", .right),
        ])
        for way in ways {
            table.add([
                way.name + (isCurrent(way) ? ", as now" : ""), "\(Self.factor(way.factor)) ×", "\(way.spare)",
                Self.odds(way.loss), way.absence.map(Self.odds) ?? "–",
            ])
        }
        let there = presence.map { "; they were there for \(Int($0 * 100)) % of the last 30 days" } ?? ""
        return "\(HumanText.count(nodes, "other node")), of which each is lost within a month with a chance of "
            + "\(Self.factor(lostPercent)) %\(there):\n\n\(table.text)\n\(misfit)\(advice)\n"
    }

    private var misfit: String {
        guard let counts = current.flatMap({ PieceCounts($0) }), counts.total > nodes else { return "" }
        return "\"\(counts)\", as it is now, takes \(counts.total) other nodes.\n"
    }

    private var advice: String {
        guard let best = ways.first(where: \.isBest) else { return "More nodes make it safer." }
        guard !isCurrent(best) else {
            return "It is as it should be: what is cheaper is less safe, or leaves no node for a lost piece to go to."
        }
        let copies = "quorum = \(best.copies ?? quorum)" + (current == nil ? "" : " and pieces = \"none\"")
        let setting = best.pieces.map { "pieces = \"\($0)\"" } ?? copies
        return "The cheapest that is as safe as copies: [owner] \(setting), for what is backed up from then on."
    }

    private func isCurrent(_ way: Way) -> Bool { current.map { way.pieces == $0 } ?? (way.copies == quorum) }

    /// One decimal where there is one.
    private static func factor(_ value: Double) -> String {
        let tenths = Int((value * 10).rounded())
        return tenths % 10 == 0 ? "\(tenths / 10)" : "\(tenths / 10).\(tenths % 10)"
    }

    private static func odds(_ chance: Double) -> String {
        if chance < 1e-12 { return "hardly ever" }
        return chance > 0.05
            ? "\(Int((chance * 100).rounded())) %" : "1 in \(HumanText.number(Int((1 / chance).rounded())))"
    }
}

extension PlanReport.Way {
    fileprivate var name: String { pieces.map { "\($0) pieces" } ?? "\(copies ?? 0) copies" }
}
