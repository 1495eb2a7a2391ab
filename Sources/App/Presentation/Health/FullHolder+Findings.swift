import QuloudCore
import QuloudOwner
import QuloudServices

extension [FullHolder] {
    package var findings: [Finding] {
        map { holder in
            let name = holder.name.map(SafeText.line) ?? "node \(shortID(holder.node))"
            let left = HumanText.bytes(Int(clamping: holder.freeBytes))
            let state = holder.isFull ? holder.shortage.state : "almost full"
            return Finding(
                holder.isFull && holder.isNeeded ? .attention : .note, .holderFull, of: holder.name ?? holder.node,
                "\(name) is \(state); it has \(left) left for this node", hint: holder.shortage.hint)
        }
    }
}
