import QuloudCore
import QuloudRooms

extension TableReport {
    package var text: String {
        var facts = Facts()
        facts.add(categoryColumn, categories.listed)
        facts.add(amountColumn, decimals == 0 ? "whole numbers" : HumanText.count(decimals, "decimal"))
        facts.add("evaluators", evaluators.joined(separator: ", "))
        return "table \(table) has \(HumanText.count(rows, "row")), encrypted to \(HumanText.bytes(bytes))\n"
            + SafeText.lines(facts.text)
    }

    package var shortfall: Failure? {
        guard isProtected == false else { return nil }
        return Failure(
            .partly, "table \(table) has fewer replicas than required, so any earlier version was kept",
            hint: "bring more holders online and run `quloud repair`; the next `put` or `drop` deletes earlier versions"
        )
    }
}

extension [TableReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("table", .left), ("rows", .right), ("size", .right), ("put", .left), ("evaluators", .left),
            ("sums", .left),
            ("by", .left),
        ])
        for one in self {
            table.add([
                one.table, HumanText.number(one.rows), HumanText.bytes(one.bytes), time.date(one.putAt),
                one.evaluators.joined(separator: ", "), one.amountColumn,
                "\(one.categoryColumn): \(one.categories.listed)",
            ])
        }
        return table.text
    }
}

extension TableSumReport {
    package var text: String {
        var facts = Facts()
        facts.add("count", HumanText.number(count))
        facts.add("sum", sum)
        facts.add("of", categories.listed)
        facts.add("selected by", evaluators.joined(separator: " and ") + ", under encryption and with equal results")
        facts.add("added up by", "this node")
        return facts.text
    }
}

extension BFVReport {
    package var text: String {
        var facts = Facts()
        facts.add("engine", "\(engine), self-test \(shortID(digest))")
        for key in keys { facts.add("\(key.use) key", "\(shortID(key.hash)) decrypts its sample") }
        if keys.isEmpty { facts.add("keys", "none yet; they are made on first use") }
        if !tables.isEmpty { facts.add("tables", "the key fits " + tables.joined(separator: ", ")) }
        return facts.text
    }
}

extension [String] {
    fileprivate var listed: String {
        let shown = prefix(16).map { $0.contains(",") ? "\"\($0)\"" : $0 }
        let rest = count > shown.count ? " and \(HumanText.number(count - shown.count)) more" : ""
        return shown.joined(separator: ", ") + rest
    }
}
