import QuloudCore
import QuloudRuntime

extension StateDirectory {
    private static let keeper = "list:"

    /// The last confirmations from trustees, by vault, so that status knows them after a restart. Each line has the hash
    /// of a deed, the time in milliseconds, the confirming nodes with commas between them, and the vault's name. Nodes
    /// that confirmed the pointer to the vault's list, rather than a part of its key, have the prefix `list:`.
    package var trustees: StateFile<[String: TrusteeConfirmation]> {
        StateFile(lines: "trustees", in: self, remedy: "the node asks its trustees again") { fields in
            guard fields.count >= 4, let time = Int64(fields[1]) else { return nil }
            func nodes(after prefix: String) -> Set<NodeID> {
                let marked = fields[2].split(separator: ",").filter { $0.hasPrefix(prefix) }
                return Set(marked.compactMap { NodeID(hex: String($0.dropFirst(prefix.count))) })
            }
            let confirmation = TrusteeConfirmation(
                deed: fields[0], trustees: nodes(after: ""), at: Timestamp(milliseconds: time),
                pointerKeepers: nodes(after: Self.keeper))
            return (fields[3...].joined(separator: " "), confirmation)
        } encode: { vault, one in
            let keepers = one.pointerKeepers.sorted().map { Self.keeper + $0.description }
            let nodes = (one.trustees.sorted().map(\.description) + keepers).joined(separator: ",")
            return "\(one.deed) \(one.at.milliseconds) \(nodes) \(vault)"
        }
    }
}
