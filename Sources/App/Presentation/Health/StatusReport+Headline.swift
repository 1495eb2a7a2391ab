import QuloudCore
import QuloudServices

extension StatusReport {
    /// The one sentence that a person wants to read, such as "Everything is on 3 peers, audited 2 hours ago, last drill 3 days ago." If
    /// something is wrong, it is the worst finding. Of a report that was examined.
    package func headline(_ time: TimeText) -> String {
        guard let worst = findings.first, worst.severity >= .attention else { return calmHeadline(time) }
        let others = findings.count { $0.severity >= .attention } - 1
        let rest = others == 1 ? "One more thing needs" : "\(others) more things need"
        return Self.lead(worst.text) + (others == 0 ? "" : " \(rest) your attention.")
    }

    private static let leadMax = 160

    /// A finding as a sentence. A long one loses its last clauses, which the list of findings has.
    private static func lead(_ finding: String) -> String {
        var text = Substring(SafeText.line(finding).replacing("`", with: ""))
        while text.count > leadMax, let end = ["; ", ": "].compactMap({ text.ranges(of: $0).last?.lowerBound }).max() {
            text = text[..<end]
        }
        // Most other first words are names, whose case matters.
        let isOrdinary = ordinaryWords.contains(text.prefix { $0 != " " })
        let sentence = isOrdinary ? text.prefix(1).uppercased() + text.dropFirst() : String(text)
        return sentence.hasSuffix(".") ? sentence : sentence + "."
    }

    private static let ordinaryWords: Set<Substring> = [
        "a", "an", "another", "cannot", "holders", "most", "no", "notifications", "only", "part", "recovering",
        "scheduled",
        "some", "store", "the", "there", "this", "your",
    ]

    private func calmHeadline(_ time: TimeText) -> String {
        guard let owner else {
            guard let chunks = holder?.chunks, chunks > 0 else { return "All is well." }
            return "All is well: this node stores \(HumanText.count(chunks, "chunk")) for other members."
        }
        if owner.isUnchecked == true { return "The node has just started, and has not checked its holders yet." }
        if let safety = owner.safety(time) { return safety + "." }
        if owner.makesFirstSnapshot {
            let share = owner.work.first { $0.kind == .backup }?.shareText
            return "The first backup is running\(share.map { ", at \($0)" } ?? "")."
        }
        // Whoever has files to lose is not to read that all is well.
        return owner.snapshots > 0 ? owner.qualifiedSafety : "Nothing has been backed up yet."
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
        guard isWhole else { return "The backups can be restored, but some are missing files." }
        let isShort = chunksBelowQuorum > 0 && holders.allSatisfy { $0.silentSeconds == nil }
        return "Everything can be restored, but some replicas are \(isShort ? "not on holders yet" : "offline")."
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
        let inStores = "in \(own.count == 1 ? "store" : "stores") \(Wording.shortList(own))"
        let places = (isAlone == true ? [] : ["on \(onPeers)"]) + (own.isEmpty ? [] : [inStores])
        guard !places.isEmpty else { return nil }
        let chosen = backups.destinationsText.map { "Every backup is where it should be (\($0))" }
        var parts = [chosen ?? "Everything is \(places.joined(separator: " and "))"]
        if let lastAudit, lastAudit.valid > 0, unproved + suspect == 0 {
            parts.append("audited \(time.ago(lastAudit.finishedAt))")
        }
        if let drill = drills.map(\.finishedAt).min() { parts.append("last drill \(time.ago(drill))") }
        return parts.joined(separator: ", ")
    }
}
