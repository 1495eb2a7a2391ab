import QuloudCore

/// Finds the accounts that would get somebody else's entries, because they have that owner's number now.
package struct AccountHeirs: Sendable {
    private var counts: [AccountKind: [UInt32: Int]] = [:]

    private static let warningsMax = 20

    package init() {}

    /// - Parameter saved: of an entry that would be written.
    package mutating func count(_ saved: EntryAttributes) {
        counts[.user, default: [:]][saved.user, default: 0] += 1
        // A group that has no more rights than everybody gains nothing.
        let isForGroup = saved.mode >> 3 & ~saved.mode & 0o7 != 0
        if isForGroup { counts[.group, default: [:]][saved.group, default: 0] += 1 }
    }

    /// - Parameter map: the numbers that the restore changes.
    package func warnings(_ annex: ManifestAnnex, _ map: AccountMap, in context: OwnerContext) async -> [String] {
        var warnings: [String] = []
        for (kind, saved) in [(AccountKind.user, annex.users), (.group, annex.groups)] {
            let moved = Set(map.changes.filter { $0.kind == kind && $0.local != nil }.map(\.saved))
            // Root is the same account everywhere, whether or not a snapshot names it.
            let kept = counts[kind, default: [:]].filter { $0.key != 0 && !moved.contains($0.key) }
            let here = await context.accounts?.names(of: Set(kept.keys), kind) ?? [:]
            for (number, heir) in here.sorted(by: { $0.key < $1.key }) where saved[number] != heir {
                let former =
                    saved[number].map { "\(kind.rawValue) \($0)" }
                    ?? "a \(kind.rawValue) whom the snapshot does not name"
                let entries = Wording.count(kept[number] ?? 0, "item")
                warnings.append("\(entries) of \(former) would belong to \(heir), who has the number \(number) here")
            }
        }
        let rest = warnings.count - Self.warningsMax
        guard rest > 0 else { return warnings }
        return warnings.prefix(Self.warningsMax) + ["the same goes for \(Wording.count(rest, "other account"))"]
    }
}
