import QuloudCore
import QuloudServices

extension StatusReport {
    /// The one sentence that a person wants to read, such as "Everything is on 3 peers, audited 2 hours ago, last drill 3 days ago." The
    /// findings say the rest. Of a report that was examined.
    package func headline(_ time: TimeText) -> String {
        let isUnchecked = owner?.isUnchecked == true
        let safety = isUnchecked ? nil : owner.flatMap { $0.safety(time) }
        switch findings.worst {
        case .good, .note:
            if isUnchecked { return "The node has just started, and has not checked its holders yet." }
            if let safety { return safety + "." }
            if owner?.makesFirstSnapshot == true { return "The first backup is running." }
            if let owner, owner.snapshots > 0 { return owner.qualifiedSafety }
            // Whoever has files to lose is not to read that all is well.
            if owner != nil { return "Nothing has been backed up yet." }
            guard let chunks = holder?.chunks, chunks > 0 else { return "All is well." }
            return "All is well: this node stores \(HumanText.count(chunks, "chunk")) for other members."
        case .attention:
            let count = findings.count { $0.severity == .attention }
            let needs = count == 1 ? "one thing needs your attention" : "\(count) things need your attention"
            return safety.map { "\($0), but \(needs)." } ?? needs.prefix(1).uppercased() + needs.dropFirst() + "."
        case .loss: return "Some data is lost, or exists only on this machine."
        }
    }
}

extension OwnerStatus {
    /// For when nothing needs attention, and yet not everything is where it is wanted.
    fileprivate var qualifiedSafety: String {
        if let set = sets.first(where: { $0.snapshots == 0 }) {
            let name = SafeText.line(set.name)
            return set.isRunning
                ? "The first backup of \(name) is running." : "The set \(name) has not been backed up yet."
        }
        let isWhole = recoverability?.backups.allSatisfy { $0.isWhole || $0.kind == .log } ?? true
        return isWhole
            ? "Everything can be restored, but some replicas are offline."
            : "The backups can be restored, but some are missing files."
    }

    /// nil unless everything is where it is wanted.
    fileprivate func safety(_ time: TimeText) -> String? {
        guard chunks > chunksUnplaced, snapshots > 0, chunksBelowQuorum == 0, chunksWithoutReplica == 0 else {
            return nil
        }
        let backups = recoverability?.backups ?? []
        guard sets.allSatisfy({ $0.snapshots > 0 }),
            backups.allSatisfy({ $0.isProtected && ($0.isWhole || $0.kind == .log) })
        else { return nil }
        let copies = backups.map { $0.spareHolders + 1 }.min() ?? quorum
        let own = (stores ?? []).filter { $0.isCurrent && $0.problem == nil }.map { SafeText.line($0.name) }
        let onPeers = stores == nil && chunksInPieces == 0 ? HumanText.count(copies, "holder") : "enough holders"
        let places = (isAlone == true ? [] : [onPeers]) + own
        guard !places.isEmpty else { return nil }
        var parts = ["Everything is on \(Wording.enumeration(places))"]
        if let lastAudit, lastAudit.valid > 0, unproved + suspect == 0 {
            parts.append("audited \(time.words(lastAudit.finishedAt))")
        }
        if let drill = drills.map(\.finishedAt).min() { parts.append("last drill \(time.words(drill))") }
        return parts.joined(separator: ", ")
    }
}
