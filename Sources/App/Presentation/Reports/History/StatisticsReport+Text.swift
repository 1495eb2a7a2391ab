import QuloudServices

extension StatisticsReport {
    package func text(_ time: TimeText) -> String {
        [snapshotTable(time), totals.text, holderTable].filter { !$0.isEmpty }.joined(separator: "\n")
    }

    private func snapshotTable(_ time: TimeText) -> String {
        var table = Table([
            ("set", .left), ("snapshot", .left), ("time", .left), ("size", .right), ("new", .right),
            ("new, stored", .right),
        ])
        let sets = snapshots.reduce(into: [String]()) {
            if !$0.contains($1.snapshot.set) { $0.append($1.snapshot.set) }
        }
        for row in sets.flatMap({ set in snapshots.filter { $0.snapshot.set == set } }) {
            table.add([
                row.snapshot.set.isEmpty ? "–" : row.snapshot.set, shortID(row.snapshot.id),
                time.date(row.snapshot.createdAt), HumanText.bytes(Int(row.snapshot.bytes)),
                HumanText.bytes(Int(row.newBytes)), HumanText.bytes(Int(row.newSealedBytes)),
            ])
        }
        return table.text
    }

    /// What all snapshots hold, what is left of it where each chunk counts once, and what that is when sealed.
    private var totals: Facts {
        let all = snapshots.reduce(0) { $0 + Int($1.snapshot.bytes) }
        let once = snapshots.reduce(0) { $0 + Int($1.newBytes) }
        let sealed = snapshots.reduce(0) { $0 + Int($1.newSealedBytes) }
        var facts = Facts()
        facts.add("total size", HumanText.bytes(all))
        facts.add("deduplicated", "\(HumanText.bytes(once)) (\(HumanText.percent(once, of: all)))")
        facts.add("stored, per replica", "\(HumanText.bytes(sealed)) (\(HumanText.percent(sealed, of: all)))")
        return facts
    }

    private var holderTable: String {
        guard !holders.isEmpty else { return "" }
        var table = Table([("holder", .left), ("label", .left), ("stores", .right)])
        for holder in holders {
            table.add([nodeText(holder.node, holder.name), holder.label, HumanText.bytes(Int(holder.sealedBytes))])
        }
        return table.text
    }
}
