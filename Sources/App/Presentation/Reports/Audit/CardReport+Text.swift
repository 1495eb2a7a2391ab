import QuloudServices

extension CardReport {
    /// What holders proved to somebody who asked in the owner's place.
    package func text(_ time: TimeText) -> String {
        guard !holders.isEmpty else {
            return "the audit token covers the \(HumanText.count(chunks, "chunk")) backed up so far. It cannot read or "
                + "delete data, but it allows forging proofs: never give it to a holder that stores your data"
        }
        var table = Table([("holder", .left), ("verified", .right), ("lost", .right), ("no answer", .right)])
        var unasked = ""
        for holder in holders {
            let name = holder.name.isEmpty ? String(holder.node.prefix(12)) : SafeText.line(holder.name)
            table.add([
                name, HumanText.number(holder.proved), HumanText.number(holder.lost.count),
                HumanText.number(holder.open),
            ])
            if holder.isUnasked == true { unasked += "\(name) was not checked: \(UnaskedNodeReport.reason)\n" }
        }
        let losses = holders.reduce(0) { $0 + $1.lost.count }
        return "\(HumanText.count(chunks, "chunk")), from an audit token written \(time.shortAgo(issuedAt))\n"
            + table.text + unasked
            + (losses == 0
                ? "" : "ask the owner to run `quloud audit` and `quloud repair` to replace the lost replicas\n")
    }
}
