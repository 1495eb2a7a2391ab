import QuloudCore
import QuloudServices

/// When too few replicas at holders are no reason for alarm.
extension OwnerStatus {
    /// Lowers to a note what holders merely have not been given yet. Otherwise the first friend of a node with a disk
    /// would raise an alarm, although the backups have never been safer.
    func excusingGrowth(_ finding: Finding) -> Finding {
        guard [.chunksBelowQuorum, .headThin, .siteOnly].contains(finding.name), let name = finding.name,
            isCoveredByStores
        else { return finding }
        return Finding(.note, name, of: finding.about, finding.text, hint: finding.hint)
    }

    /// No holder has lost anything, and an own store has each backup. Holders that are offline or full have their own
    /// findings.
    private var isCoveredByStores: Bool {
        let apart = (stores ?? []).filter { !$0.countsTowardsQuorum && !$0.sharesDisk }.map(\.name)
        let backups = (recoverability?.backups ?? []).filter(\.goesToMembers)
        guard lost == 0, recoverability?.backups.isEmpty == false else { return false }
        return backups.allSatisfy { $0.survivesMachineLoss && $0.stores?.contains(where: apart.contains) == true }
    }

    var isShortageBrief: Bool { isShortageInTransit || isShortageOfAbsentees }

    /// A running backup gives each chunk to one holder after the other, and no finished one lacks a replica.
    private var isShortageInTransit: Bool {
        guard lost == 0, work.contains(where: { $0.kind == .backup }) else { return false }
        return (recoverability?.backups ?? []).allSatisfy { $0.storedSpareHolders >= $0.wantedSpareHolders }
    }

    /// Only holders that have just gone offline lack copies, and every backup could still lose another holder.
    private var isShortageOfAbsentees: Bool {
        let away = holders.count { holder in
            holder.store == nil && holder.silentSeconds.map { $0 * 2 < graceSeconds } == true
        }
        let backups = (recoverability?.backups ?? []).filter(\.goesToMembers)
        return away > 0 && lost == 0 && !backups.isEmpty
            && backups.allSatisfy { $0.spareHolders >= 1 && $0.wantedSpareHolders - $0.storedSpareHolders <= away }
    }

    var shortageHint: String {
        let usual =
            "the running node uploads more replicas once enough holders are online and have space; "
            + "run `quloud repair` to try now"
        // A recovery does not know all holders yet, and erasure coding overrides a lower setting.
        guard awaitedSources == nil, holders.count >= quorumForPieces ?? 1, holders.count < quorum else { return usual }
        let replicas = String(holders.count)
        return usual
            + "; if no more members will join, run `quloud config set owner.replicas \(Wording.argument(replicas))`"
    }
}
