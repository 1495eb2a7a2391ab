import QuloudServices

extension [FullHolder] {
    package var findings: [Finding] {
        map { holder in
            let name = holder.name.map(SafeText.line) ?? "node \(shortID(holder.node))"
            let left = HumanText.bytes(Int(clamping: holder.freeBytes))
            return Finding(
                holder.isFull && holder.isNeeded ? .attention : .note, .holderFull, of: holder.name ?? holder.node,
                "\(name) is \(holder.isFull ? "full" : "almost full"): it has \(left) left for this node",
                hint: "ask for a larger quota (quloud grant there), add a holder, or free space: "
                    + "quloud prune --unfinished")
        }
    }
}
