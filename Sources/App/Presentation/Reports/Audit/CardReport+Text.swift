import QuloudServices

extension CardReport {
    /// What holders proved to somebody who asked in the owner's place.
    package func text(_ time: TimeText) -> String {
        guard !holders.isEmpty else {
            return
                "the card has \(HumanText.count(chunks, "chunk")) as they are now. It reads and deletes nothing; but whoever has it can make "
                + "proofs up, so give it to nobody who keeps them"
        }
        var table = Table([("holder", .left), ("proved", .right), ("lost", .right), ("not heard", .right)])
        for holder in holders {
            table.add([
                holder.name.isEmpty ? String(holder.node.prefix(12)) : SafeText.line(holder.name),
                HumanText.number(holder.proved), HumanText.number(holder.lost.count), HumanText.number(holder.open),
            ])
        }
        let losses = holders.reduce(0) { $0 + $1.lost.count }
        return "\(HumanText.count(chunks, "chunk")), as they were \(time.relative(issuedAt))\n" + table.text
            + (losses == 0 ? "" : "tell the owner: quloud audit and quloud heal there replace what is lost\n")
    }
}
