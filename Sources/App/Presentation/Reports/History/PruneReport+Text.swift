import QuloudCore
import QuloudServices

extension PruneReport {
    package var text: String {
        let size = "\(HumanText.count(chunks, "chunk")) (\(HumanText.bytes(Int(sealedBytes))))"
        guard chunks > 0 || !holders.isEmpty else { return room?.text ?? "nothing to prune: every chunk is in use" }
        var lines: [String] = []
        if chunks > 0 {
            lines.append(isDry ? "would prune \(size)" : "pruned \(size)")
        } else {
            lines.append("nothing more to prune: every remaining chunk is in use")
        }
        if !isDry, released > 0 {
            lines.append(
                "\(isAlone == true ? "stores" : "holders") released \(HumanText.count(released, "replica"))")
        }
        if let room {
            lines.append(room.text)
        } else if pendingCopies > 0 || chunks > 0 && isDry {
            lines.append(pending)
        }
        return lines.joined(separator: "\n") + "\n\n" + table
    }

    private var pendingCopies: Int { holders.reduce(0) { $0 + $1.pendingCopies } }

    private var pending: String {
        guard isAlone != true else {
            return
                "a store keeps pruned data for a week, or until it needs the space; a disk that is away releases it later"
        }
        let span = HumanText.duration(Duration(reported: guardSeconds))
        return guardSeconds > 0
            ? "holders keep pruned data until its deletion lock of \(span) ends ([owner] deletion_lock), then for some days "
                + "in their trash; until then no space is freed, and `quloud undelete` still works\nto free the space "
                + "now, ask the holder to run `quloud holdings unlock NAME`, then run `quloud prune --unfinished`"
            : "a holder releases the rest once it is online and any earlier deletion lock has ended; [owner] "
                + "deletion_lock = 0 does not lift the lock on data that was stored before"
    }

    private var table: String {
        var table = Table([
            (isAlone == true ? "store" : "holder", .left), ("label", .left), (isDry ? "would prune" : "pruned", .right),
            ("replicas", .right),
            ("not yet released", .right),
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

extension RoomForecast {
    fileprivate var text: String {
        let name = "store \(SafeText.line(store))"
        guard bytes > 0 else { return "would delete nothing from \(name): snapshots need all that it has" }
        let deletion = "would delete about \(Wording.bytes(bytes)) from \(name) at once"
        guard deletesLastSnapshot else { return deletion }
        return "\(deletion), including its last whole snapshot; it then has none until it has caught up"
    }
}
