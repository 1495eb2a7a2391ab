import QuloudCore
import QuloudServices

extension NewerSnapshot {
    /// - Parameter remainder: what a restore of this snapshot has left out.
    func finding(_ time: TimeText, remainder: RestoreRemainder?) -> Finding {
        let name = SafeText.line(backup)
        let rest = remainder.map {
            "; its restore left out \(HumanText.count($0.count, "file or folder", "files or folders"))"
        }
        let finishing = remainder.map {
            let effect = $0.needsOverwrite ? ", which replaces files that differ" : ""
            return "to restore the rest, run `\($0.command)`\(effect); "
                + "to keep the files as they are, run `\(acceptCommand)`"
        }
        var finding = Finding(
            .attention, .paused, of: backup,
            "backups of \(name) are on hold, because newer snapshots have arrived than any that were restored "
                + "(the newest is of \(time.date(takenAt))\(rest ?? ""))",
            hint: finishing ?? advice)
        (finding.snapshot, finding.accepts) = (snapshot, backup)
        return finding
    }
}

extension [RecoveryGap] {
    /// No finding advises a backup of files that wait for a restore.
    func redirecting(_ finding: Finding, _ time: TimeText) -> Finding {
        guard finding.name != .paused, finding.hint.contains("quloud backup") else { return finding }
        let isOfNode = finding.name == .backupsOld && finding.about.isEmpty
        let gap = first { gap in
            gap.kind == .awaitingRestore && (isOfNode || [finding.about, finding.accepts].contains(gap.name))
        }
        guard let gap else { return finding }
        var finding = finding
        finding.hint = gap.finding(time).hint
        return finding
    }
}
