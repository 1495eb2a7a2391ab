/// Quotas that keep members within a holder's capacity: pure.
package enum QuotaAdvice {
    /// An equal share for a new member, which leaves room for one more if it is the first.
    /// - Parameter members: those besides this node, the new one included.
    package static func proposal(capacity: Int64, members: Int) -> Int64 { rounded(capacity / Int64(max(2, members))) }

    /// The highest quota under which members that use so much fit into the space; nil if they do already.
    package static func ceiling(for used: [Int64], within space: Int64) -> Int64? {
        var left = max(0, space)
        for (index, bytes) in used.sorted().enumerated() {
            let share = left / Int64(used.count - index)
            if bytes > share { return rounded(share) }
            left -= bytes
        }
        return nil
    }

    /// Down to a size that is short to type.
    private static func rounded(_ bytes: Int64) -> Int64 {
        let units: [Int64] = [1 << 30, 1_000_000_000, 1 << 20, 1_000_000]
        if units.contains(where: { bytes.isMultiple(of: $0) }) { return bytes }
        let steps: [Int64] = [1_000_000_000, 1_000_000, 1024]
        let unit = steps.first { bytes >= 4 * $0 } ?? 1
        return bytes - bytes % unit
    }
}
