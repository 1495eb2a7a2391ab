import QuloudCore
import QuloudServices

/// The wording of what `RecencyRule` decides, and of the other findings about a set's last backup.
extension OwnerStatus {
    /// Backups that are not as recent as promised, the oldest first.
    func overdueFindings(_ time: TimeText) -> [Finding] {
        var dated: [(lastAt: Int64, finding: Finding)] = []
        for set in sets where set.recency(at: time.moment)?.isAlarming == true {
            guard let lastAt = set.lastAt else { continue }
            dated.append((lastAt, overdue(set, since: lastAt, time)))
        }
        for item in recoverability?.backups ?? [] {
            guard let source = item.source, let finding = item.ageFinding(time) else { continue }
            dated.append((source.lastAt, finding))
        }
        if let lastSnapshotAt, recency(at: time.moment)?.isAlarming == true {
            let habit = usualGapSeconds.map {
                "; backups used to run every \(HumanText.duration(Duration(reported: $0)))"
            }
            let finding = Finding(
                .attention, .backupsOld, "the last backup \(time.age(ofBackup: lastSnapshotAt))\(habit ?? "")",
                hint: "run `quloud backup`, or check the schedule or timer that should run it")
            dated.append((lastSnapshotAt, finding))
        }
        return dated.sorted { $0.lastAt < $1.lastAt }.map(\.finding)
    }

    /// What is wrong with the last backup of each set that is not overdue.
    func setFindings(_ time: TimeText) -> [Finding] {
        sets.compactMap { set in
            let recency = set.recency(at: time.moment)
            if set.lastAt != nil, recency?.isAlarming == true { return nil }
            return failure(of: set, time) ?? (set.snapshots == 0 ? unsaved(set, recency) : partial(set))
        }
    }

    /// One that is late besides has an alarm that says so.
    func suspensionFindings(_ time: TimeText) -> [Finding] {
        sets.filter { $0.isSuspended == true }.map { set in
            let last = set.lastAt.map { "its last backup was \(time.ago($0))" } ?? "it has never been backed up"
            return Finding(
                .note, .setSuspended, of: set.name, "\(SafeText.line(set.name)) is suspended; \(last)",
                hint: set.resumeHint)
        }
    }

    private func overdue(_ set: SetReport, since lastAt: Int64, _ time: TimeText) -> Finding {
        let name = SafeText.line(set.name)
        let fact =
            time.isPast(lastAt)
            ? "\(name) has not been backed up since \(time.date(lastAt)) (\(time.ago(lastAt)))"
            : "the last backup of \(name) \(time.age(ofBackup: lastAt))"
        // It keeps its name as it grows late, so that it is not announced twice.
        if var failed = failure(of: set, time) {
            failed.text = "\(fact); \(failed.text)"
            return failed
        }
        let unexplained = time.isPast(lastAt) ? "check that the node is running, or run" : "check the clock, then run"
        let (cause, hint) = delay(of: set) ?? ("", "\(unexplained) `quloud backup \(Wording.argument(name))` now")
        return Finding(.attention, .backupLate, of: set.name, fact + cause, hint: hint)
    }

    /// What holds the backup up, as far as that is known.
    private func delay(of set: SetReport) -> (cause: String, hint: String)? {
        if set.isRunning, let idle = set.idle, !RecencyRule.isAdvancing(idle) {
            return (
                "; the running backup has made no progress for \(HumanText.duration(idle))",
                "check its folders and stores; `quloud operations` shows it, and can cancel it"
            )
        }
        if set.isRunning {
            let share = work.first { $0.kind == .backup && $0.set == set.name }?.shareText
            return ("; a backup is running\(share.map { ", at \($0)" } ?? "")", "keep the node running until it ends")
        }
        if set.isSuspended == true { return ("; it is suspended", set.resumeHint) }
        let own = stores?.filter { set.to?.contains($0.name) ?? true }
        if isAlone == true, own?.isEmpty ?? true, set.to != nil {
            return (
                "; it goes only to the members, and this node has none",
                "run `quloud sets edit \(Wording.argument(SafeText.line(set.name))) --to STORE`"
            )
        }
        let isStoresOnly = isAlone == true || set.to?.contains(Reach.membersName) == false
        if isStoresOnly, own?.allSatisfy({ $0.isAway || $0.isReadOnly }) == true {
            return (
                "; it is waiting for a disk",
                "plug a disk in and mount it; if you connect it only now and then, give the set a schedule to match"
            )
        }
        return hold?.until == nil ? nil : ("; background work is paused", "run `quloud resume`")
    }

    /// Also while it is tried again: only a backup that works puts an end to it.
    private func failure(of set: SetReport, _ time: TimeText) -> Finding? {
        guard let problem = set.problem else { return nil }
        let name = SafeText.line(set.name)
        let lastGood = set.lastAt.map { "the last successful backup was \(time.ago($0))" }
        let retry = set.isRunning ? "a retry is running" : "run `quloud backup \(Wording.argument(name))` to retry now"
        return Finding(
            .attention, .backupFailed, of: set.name, "the last backup of \(name) failed: \(problem)",
            hint: "\(retry); \(lastGood ?? "no backup has succeeded yet")")
    }

    /// A set without a schedule is not late, and scripts rely on its exit status.
    private func unsaved(_ set: SetReport, _ recency: Recency?) -> Finding? {
        let name = SafeText.line(set.name)
        let (fact, command) = ("\(name) has never been backed up", "quloud backup \(Wording.argument(name))")
        if recency?.isAlarming == true {
            let (cause, hint) = delay(of: set) ?? ("", command)
            return Finding(.attention, .setUnsaved, of: set.name, fact + cause, hint: hint)
        }
        // A node without any snapshot has a finding for that.
        guard snapshots > 0 else { return nil }
        let cause = set.isRunning ? delay(of: set)?.cause : nil
        return Finding(.note, .setUnsaved, of: set.name, fact + (cause ?? ""), hint: set.idle == nil ? command : "")
    }

    /// Nobody reads what a scheduled backup says: a database that is damaged would stay at its last good version for years.
    private func partial(_ set: SetReport) -> Finding? {
        guard let missed = set.missed else { return nil }
        let name = SafeText.line(set.name)
        let argument = Wording.argument(name)
        // An exclude does nothing for a path that the set names.
        return Finding(
            .attention, .backupPartial, of: set.name,
            "the last backup of \(name) could not fully save "
                + HumanText.count(missed, "file, folder or database", "files, folders or databases"),
            hint: "run `quloud backup \(argument)` to see the paths and errors, then fix or exclude those paths; "
                + "if one of the set's own paths is gone for good, run `quloud sets edit \(argument) --remove-path PATH`"
        )
    }
}

extension SetReport {
    fileprivate var resumeHint: String { "run `quloud sets resume \(Wording.argument(SafeText.line(name)))`" }
}

extension WorkReport {
    /// "1.20 TiB of 3.60 TiB"; nil before anything is stored.
    var shareText: String? {
        guard progress.bytes > 0 else { return nil }
        let total = progress.isCounted ? " of \(Wording.bytes(progress.totalBytes))" : ""
        return Wording.bytes(progress.bytes) + total
    }
}
