/// What rehearsals say about the recovery of one backup.
package enum RehearsalVerdict: String, Codable, Sendable, CaseIterable { case untried, passed, failed }

extension Recoverability {
    /// Lets what was observed correct what the catalog implies, but never for the better.
    /// - Parameters:
    ///   - passed: the own stores with a valid pass.
    ///   - rest: the same backups without the destinations that failed; nil if none did.
    mutating func follow(passed: Set<String>, haveHoldersPassed: Bool, withoutFailed rest: Recoverability?) {
        for (index, item) in items.enumerated() {
            let other = rest?.items.first { $0.kind == item.kind && $0.name == item.name }
            guard let other, item.survivesMachineLoss, !other.survivesMachineLoss else {
                let isShown = haveHoldersPassed && item.goesToMembers || !passed.isDisjoint(with: item.stores ?? [])
                items[index].rehearsal = isShown ? .passed : .untried
                if other?.survivesSiteLoss == false { items[index].survivesSiteLoss = false }
                continue
            }
            items[index].rehearsal = .failed
            items[index].survivesMachineLoss = false
            items[index].survivesSiteLoss = other.survivesSiteLoss
        }
    }
}
