import QuloudCore
import QuloudOwner
import QuloudServices

extension [FullHolder] {
    package var findings: [Finding] {
        map { holder in
            let name = holder.name.map(SafeText.line) ?? "node \(shortID(holder.node))"
            let left = HumanText.bytes(Int(clamping: holder.freeBytes))
            let freeing =
                holder.prunedBytes.map {
                    "ask them to run `quloud holdings unlock NAME`, since the deletion lock keeps \(Wording.bytes($0)) of pruned data there"
                } ?? "drop the uploads of any interrupted backup with `quloud prune --unfinished`"
            return Finding(
                holder.isFull && holder.isNeeded ? .attention : .note, .holderFull, of: holder.name ?? holder.node,
                "\(name) is \(holder.isFull ? "full" : "almost full"): it has \(left) left for this node",
                hint: name.hasPrefix(Strangers.namePrefix)
                    ? "a stranger cannot be asked for more; add an own store, or back up less"
                    : "ask its administrator to raise your quota with `quloud quota`, add a holder, "
                        + "or \(freeing)")
        }
    }
}
