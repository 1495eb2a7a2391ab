import QuloudCore
import QuloudServices

extension PruneReport {
    package var text: String {
        let size = "\(HumanText.count(chunks, "chunk")), \(HumanText.bytes(Int(sealedBytes))) sealed"
        guard chunks > 0 || !holders.isEmpty else { return "nothing to prune: snapshots need every chunk" }
        var lines: [String] = []
        if chunks > 0 {
            lines.append(isDry ? "no snapshot needs \(size); quloud prune lets go of it" : "let go of \(size)")
        } else {
            lines.append("snapshots need every chunk that is left")
        }
        if !isDry, released > 0 { lines.append("holders released \(HumanText.count(released, "copy", "copies"))") }
        if pendingCopies > 0 || chunks > 0 && isDry { lines.append(pending) }
        return lines.joined(separator: "\n") + "\n\n" + table
    }

    private var pendingCopies: Int { holders.reduce(0) { $0 + $1.pendingCopies } }

    private var pending: String {
        let span = HumanText.duration(Duration(reported: guardSeconds))
        return guardSeconds > 0
            ? "holders keep what was let go until its guard of \(span) is over ([owner] guard), and some days more in their trash: until then "
                + "quloud undelete works, and no room is free\n"
                + "to free it now, ask the holder to run quloud holdings unlock, then run quloud prune --unfinished"
            : "holders that are away let go when they are back"
    }

    private var table: String {
        var table = Table([
            ("holder", .left), ("label", .left), (isDry ? "would let go" : "let go", .right), ("copies", .right),
            ("still there", .right),
        ])
        for holder in holders {
            table.add([
                nodeText(holder.node, holder.name), holder.label, HumanText.bytes(Int(holder.bytes)),
                HumanText.number(holder.copies),
                HumanText.bytes(Int(holder.pendingBytes)),
            ])
        }
        return table.text
    }
}
