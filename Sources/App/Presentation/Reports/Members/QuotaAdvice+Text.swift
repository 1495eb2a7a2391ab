import QuloudCore
import QuloudServices

/// As one word of a command.
private func sizeArgument(_ bytes: Int64) -> String { ByteSize.text(Int(bytes)).filter { $0 != " " } }

extension InviteReport {
    /// nil if this node stores nothing for members.
    package var quotaText: String? {
        let member = Wording.argument(name)
        if let quotaBytes { return "\(member) may store \(HumanText.bytes(Int(quotaBytes))) on this node" }
        guard let size = proposedQuotaBytes.map(sizeArgument) else { return nil }
        return "\(member) has no quota, and may fill all the space that this node offers; to leave room for others, "
            + "invite it with `--quota \(size)`, or run "
            + "`quloud quota \(Wording.argument(name)) \(Wording.argument(size))` once it has joined"
    }
}

extension QuotaAdvice {
    /// Says how to get below the capacity; nil if the store is.
    package static func excess(stored: Int64, capacity: Int64, members: [HeldMember]) -> (text: String, hint: String)? {
        guard stored > capacity else { return nil }
        let text =
            "this node stores \(HumanText.bytes(Int(stored))) for other members, "
            + "\(HumanText.bytes(Int(stored - capacity))) more than its capacity, and accepts nothing new"
        return (text, "raise [holder] capacity, or " + remedy(capacity: capacity, members: members))
    }

    private static func remedy(capacity: Int64, members: [HeldMember]) -> String {
        guard !members.isEmpty else { return "start the node, and `quloud status` says whom to ask to move data" }
        // Only a member can be asked.
        let named = members.filter { $0.name != nil }
        let others = members.filter { $0.name == nil }.reduce(0) { $0 + $1.needed }
        guard others <= capacity, let quota = ceiling(for: named.map(\.needed), within: capacity - others) else {
            return others > capacity
                ? "wait until the leases of nodes that are not members have expired; `quloud holdings` lists them"
                : "wait until the trash is emptied, after [holder] trash"
        }
        let over = named.filter { $0.needed > quota }
        let unasked = over.filter { $0.returnBy == nil || $0.grantBytes ?? .max > quota }
        guard !unasked.isEmpty else {
            return
                "wait until \(over.map(\.handle).joined(separator: ", ")) can move the excess to another holder, as asked"
        }
        let commands = unasked.map {
            "`quloud quota \(Wording.argument($0.handle)) \(Wording.argument(sizeArgument(quota))) --shrink-by 14d`"
        }
        return "ask for the excess to be moved to other holders: " + commands.joined(separator: ", ")
    }
}

extension HeldMember {
    fileprivate var needed: Int64 { neededBytes ?? storedBytes }
}
