import QuloudServices

extension [FullHolder] {
    package var findings: [Finding] {
        map { holder in
            let name = holder.name.map(SafeText.line) ?? "node \(shortID(holder.node))"
            let left = HumanText.bytes(Int(clamping: holder.freeBytes))
            return Finding(
                holder.isFull && holder.isNeeded ? .attention : .note, .holderFull, of: holder.name ?? holder.node,
                "\(name) is \(holder.isFull ? "full" : "almost full"): it has \(left) left for this node",
                hint: "ask its administrator to raise your quota with `quloud grant`, add a holder, "
                    + "or free space with `quloud prune --unfinished`"
                    + (holder.freeBytes == 0 ? "; a holder whose store is out of order also reports no space" : ""))
        }
    }
}
