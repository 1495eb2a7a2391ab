import QuloudCore
import QuloudOwner
import QuloudServices

extension OwnerStatus {
    func findings(_ time: TimeText) -> [Finding] {
        obstacles(time) + chunkFindings + setFindings(time) + drillFindings(time) + [backupAge(time)].compactMap(\.self)
            + holderFindings(time) + fullHolders.findings
            + headFindings + (recoverability?.findings(offline: offlineHolders, time) ?? [])
            + sets.flatMap(upkeepFindings)
            + keyFindings(time) + (keyDisclosures?.findings(time) ?? [])
    }

    private var offlineHolders: [String] {
        holders.filter { $0.silentSeconds != nil && $0.valid + $0.unproved + $0.suspect > 0 }.map {
            $0.name ?? ($0.label.isEmpty ? shortID($0.node) : $0.label)
        }
    }

    /// What is wrong with a set, apart from its backups.
    private func upkeepFindings(_ set: SetReport) -> [Finding] {
        let name = SafeText.line(set.name)
        var findings: [Finding] = []
        if set.snapshots == 0, set.problem == nil, snapshots > 0 {
            let isQueued = set.isRunning || set.schedule != nil && work.contains { $0.kind == .backup }
            // A set without a schedule is not late, and scripts rely on its exit status.
            let isOverdue = set.schedule != nil && !isQueued
            findings.append(
                Finding(
                    isOverdue ? .attention : .note, .setUnsaved, of: set.name, "\(name) has never been backed up",
                    hint: isQueued ? "" : "quloud backup \(name)"))
        }
        if let problem = set.afterProblem {
            findings.append(
                Finding(
                    .attention, .commandFailed, of: set.name,
                    "the command after the last backup of \(name) \(SafeText.line(problem))",
                    hint:
                        "check that whatever the command before the backup stopped is running; the next backup runs both again"
                ))
        }
        if let problem = set.keepProblem {
            findings.append(
                Finding(
                    .attention, .keepAmbiguous, of: set.name,
                    "no snapshot of \(name) is forgotten: \(SafeText.line(problem))",
                    hint: "edit the configuration, then run quloud reload"))
        }
        return findings
    }

    /// Of keys that the owner can still refuse.
    private func keyFindings(_ time: TimeText) -> [Finding] {
        keyRequests.filter { $0.isOpen && ($0.readyAt ?? .max) > time.now }.map { request in
            let end = request.readyAt.map { "gets it \(time.relative($0))" } ?? "gets it when more trustees are asked"
            return Finding(
                .attention, .keyAsked, of: request.id,
                "\(SafeText.line(request.person)) asks for the key to vault \(SafeText.line(request.vault)), and \(end)",
                hint: "to refuse: quloud requests veto \(shortID(request.id))")
        }
    }

    /// What keeps the owner from working at all.
    private func obstacles(_ time: TimeText) -> [Finding] {
        var findings: [Finding] = []
        if let text = hold?.text(time) {
            findings.append(Finding(.note, .paused, text, hint: hold?.until == nil ? "" : "quloud resume"))
        }
        if let historyProblem {
            findings.append(Finding(.attention, .historyOld, historyProblem, hint: HistoryError.advice))
        }
        if let fork = witnessing.forks.last {
            findings.append(
                Finding(
                    .attention, .historyForked,
                    "a witness has a checkpoint that this owner's key signed \(time.relative(fork.foundAt)), and this history does not "
                        + "contain it: another machine uses the same words, or this one was set back",
                    hint:
                        "stop the other machine, or run quloud recover on this one; if you know of no other, somebody has your words: "
                        + "quloud key rotate --root makes new ones"))
        }
        if let clockProblem {
            findings.append(
                Finding(
                    .attention, .clockOff, "\(clockProblem): no backup and no audit until it is set",
                    hint: Self.setClock))
        }
        if let logProblem {
            findings.append(
                Finding(
                    .attention, .logsStuck, SafeText.line(logProblem),
                    hint: "check that the holders are online, then run quloud heal; quloud log list shows what waits"))
        }
        if let brokerProblem {
            findings.append(
                Finding(
                    .attention, .brokerStuck, brokerProblem,
                    hint: "look at the disk and the log of the broker's machine"))
        }
        return findings
    }

    /// A first backup takes days on many lines: that is no reason for alarm.
    package var makesFirstSnapshot: Bool { snapshots == 0 && work.contains { $0.kind == .backup } }
    package static let firstSnapshot = "nothing can be restored yet: a backup is under way"

    private static let setClock = "set the clock there, for example with timedatectl set-ntp true"

    private var chunkFindings: [Finding] {
        var findings: [Finding] = []
        if makesFirstSnapshot {
            findings.append(Finding(.note, .noSnapshot, Self.firstSnapshot))
        } else if chunks > chunksUnplaced, snapshots == 0 {
            findings.append(
                Finding(
                    .attention, .noSnapshot, "there is no snapshot: nothing can be restored",
                    hint:
                        "quloud backup FOLDER makes one; quloud snapshots --forgotten lists those that quloud undelete may bring back"
                ))
        }
        if chunks == 0, !makesFirstSnapshot {
            findings.append(
                Finding(.note, .nothingBackedUp, "nothing is backed up yet", hint: "quloud backup FOLDER"))
        }
        if chunksWithoutReplica > 0 {
            findings.append(
                Finding(
                    .loss, .chunksLost,
                    "\(HumanText.count(chunksWithoutReplica, "chunk is", "chunks are")) "
                        + (chunksInPieces == 0 ? "on no holder" : "on too few holders to come back"),
                    hint: "quloud heal makes them anew where the files are still here, and names the files where not"))
        }
        if unlearntSnapshots > 0 {
            findings.append(
                Finding(
                    .attention, .snapshotsUnlearnt,
                    "\(HumanText.count(unlearntSnapshots, "snapshot")) cannot be looked after: no holder gave back the list of "
                        + "files yet",
                    hint: "start all holders, then run quloud heal"))
        }
        if chunksBelowQuorum > 0 {
            findings.append(
                Finding(
                    .attention, .chunksBelowQuorum,
                    "\(HumanText.count(chunksBelowQuorum, "chunk is", "chunks are")) on fewer "
                        + (chunksInPieces == 0 ? "than \(HumanText.count(quorum, "holder"))" : "holders than wanted"),
                    hint:
                        "a running node places more copies as soon as enough holders have room; quloud heal does it now"
                ))
        }
        if endedLeases > 0 {
            findings.append(
                Finding(
                    .attention, .leasesEnded,
                    "\(HumanText.count(endedLeases, "lease has", "leases have")) ended: holders may delete what they keep",
                    hint: "start quloud node: it renews them"))
        }
        if suspect > 0 {
            findings.append(
                Finding(
                    .note, .replicasSuspect, "\(HumanText.count(suspect, "replica is", "replicas are")) suspect",
                    hint: "quloud audit finds out now"))
        }
        if unproved > 0 {
            findings.append(
                Finding(
                    .note, .replicasUnproved,
                    "\(HumanText.count(unproved, "replica is", "replicas are")) not proved yet"))
        }
        return findings
    }

    /// A set that is late, or whose last backup failed.
    private func setFindings(_ time: TimeText) -> [Finding] {
        sets.compactMap { set in
            let name = SafeText.line(set.name)
            // Also while it is tried again: only a backup that works puts an end to it.
            if let problem = set.problem {
                let lastGood =
                    set.lastAt == nil
                    ? "there is no good one yet" : "the last good one is from \(time.relative(set.lastAt))"
                return Finding(
                    .attention, .backupFailed, of: set.name, "the last backup of \(name) failed: \(problem)",
                    hint:
                        "\(set.isRunning ? "it is tried again now" : "quloud backup \(name) tries again at once"); \(lastGood)"
                )
            }
            guard !set.isRunning, let due = set.dueAt, time.now - due > Self.lateAfter else { return partial(set) }
            return Finding(
                .attention, .backupLate, of: set.name,
                "the backup of \(name) is late: it was due \(time.relative(due))",
                hint: "does quloud node run? quloud backup \(name) makes it now")
        }
    }

    /// Nobody reads what a scheduled backup says: a database that is damaged would stay at its last good version for years.
    private func partial(_ set: SetReport) -> Finding? {
        guard let missed = set.missed else { return nil }
        let name = SafeText.line(set.name)
        return Finding(
            .attention, .backupPartial, of: set.name,
            "the last backup of \(name) had trouble with \(HumanText.count(missed, "file or database", "files or databases"))",
            hint: "quloud backup \(name) says which, and why; mend them, or leave them out")
    }

    private func drillFindings(_ time: TimeText) -> [Finding] {
        let known = Set(drills.map(\.set))
        let never = sets.filter { set in
            guard let drillWithinSeconds, let first = set.firstAt, !known.contains(set.name) else { return false }
            return Double(time.now - first) / 1000 > drillWithinSeconds
        }
        return never.map { set in
            Finding(
                .attention, .drillOld, of: set.name,
                "no file of \(SafeText.line(set.name)) was ever restored for a trial",
                hint: "quloud drill \(SafeText.line(set.name)) proves that files come back")
        } + pastDrills(time) + databaseDrills(time)
    }

    private func databaseDrills(_ time: TimeText) -> [Finding] {
        (databases?.lost ?? []).map { lost in
            Finding(
                .loss, .drillFailed, of: lost.path.text,
                "\(lost.path) did not come back in the drill \(time.relative(lost.at)): \(SafeText.line(lost.problem))",
                hint: "start all holders and run quloud database drill again; then quloud audit and quloud heal")
        }
    }

    private func pastDrills(_ time: TimeText) -> [Finding] {
        drills.compactMap { drill in
            let of = drill.set.isEmpty ? "" : " of \(SafeText.line(drill.set))"
            guard drill.failed > 0 else {
                guard let limit = drillWithinSeconds, Double(time.now - drill.finishedAt) / 1000 > limit else {
                    return nil
                }
                return Finding(
                    .attention, .drillOld, of: drill.set,
                    "the last drill\(of) is from \(time.relative(drill.finishedAt))",
                    hint: "quloud drill proves now that files come back")
            }
            return Finding(
                .loss, .drillFailed, of: drill.set,
                "\(HumanText.count(drill.failed, "file"))\(of) did not come back in the drill \(time.relative(drill.finishedAt))",
                hint: "start all holders and run quloud drill again; then quloud audit and quloud heal")
        }
    }

    /// Milliseconds.
    private static let lateAfter: Int64 = 2 * 3_600_000

    private static let day = 86_400.0

    /// Measured by the owner's own habit. After a month it is too old in any case.
    private func backupAge(_ time: TimeText) -> Finding? {
        guard let lastSnapshotAt else { return nil }
        let age = Double(time.now - lastSnapshotAt) / 1000
        let usual = usualGapSeconds.map { max(2 * Self.day, 3 * $0) } ?? .infinity
        guard age > min(usual, 30 * Self.day) else { return nil }
        let habit =
            usualGapSeconds.map { "; they used to come every \(HumanText.duration(Duration(reported: $0)))" } ?? ""
        return Finding(
            .attention, .backupsOld, "the last backup is from \(time.relative(lastSnapshotAt))\(habit)",
            hint: "run quloud backup, or look at the timer that does")
    }

    private func holderFindings(_ time: TimeText) -> [Finding] {
        let keeping = holders.filter { $0.valid + $0.unproved + $0.suspect > 0 }
        let isTooMany = keeping.count { $0.silentSeconds != nil } > min(spare ?? .max, keeping.count - 1)
        return keeping.flatMap { holder in
            let label = holder.label.isEmpty ? "node \(shortID(holder.node))" : holder.label
            let name = SafeText.line(holder.name ?? label)
            let version = holder.runs?.finding(about: name, effect: "its copies cannot be proved or restored")
            var findings = version.map { [$0] } ?? []
            if let end = holder.leavesAt {
                let copies = HumanText.count(holder.valid + holder.unproved + holder.suspect, "chunk")
                let what =
                    holder.asksBackBytes.map {
                        "\(name) wants \(HumanText.bytes(Int($0))) moved away by \(time.date(end))"
                    } ?? "\(name) is leaving, to be empty by \(time.date(end)): \(copies) not moved away yet"
                findings.append(
                    Finding(
                        end < time.now ? .attention : .note, .holderLeaving, of: name, what,
                        hint:
                            "the running node moves them; it needs \(HumanText.count(quorum, "other holder")) with room"
                    ))
            }
            if let lead = holder.clockLeadSeconds {
                findings.append(
                    Finding(
                        .attention, .holderClockOff, of: name,
                        "the clock of \(name) is \(HumanText.clock(lead)), so its proofs do not count",
                        hint: Self.setClock))
            }
            if let record = holder.record, let reason = record.avoidedFor {
                let why =
                    reason == .losses
                    ? "it lost \(HumanText.count(record.failures, "copy", "copies")) in 30 days"
                    : "it was there \(Int((record.presence ?? 0) * 100)) % of the last 30 days"
                findings.append(
                    Finding(
                        .note, .holderAvoided, of: name, "new chunks go to others before \(name): \(why)",
                        hint: "ask whoever runs it about the disk, or the hours at which it is on"))
            }
            if let silent = holder.silentSeconds {
                findings.append(
                    Finding(
                        !isTooMany && silent * 2 < graceSeconds ? .note : .attention, .holderSilent, of: name,
                        "\(name) does not answer; it last did \(time.relative(holder.lastSeen))"
                            + (isTooMany ? "; too many holders are away for a whole restore" : ""),
                        hint:
                            "is it switched on? After \(HumanText.duration(Duration(reported: graceSeconds))) of silence its copies are "
                            + "replaced"))
            }
            return findings
        }
    }

    /// The 24 words lead to nothing without a head.
    private var headFindings: [Finding] {
        guard snapshots > 0, headCopies < quorum else { return [] }
        return [
            Finding(
                headCopies == 0 ? .attention : .note, .headThin,
                "the 24 words need the newest list of snapshots, and \(HumanText.keepers(of: headCopies, quorum))",
                hint: "a running node sends it again within the hour")
        ]
    }

    /// What is to be said when nothing is wrong.
    var calm: String {
        let placed = chunks - chunksUnplaced
        if makesFirstSnapshot { return Self.firstSnapshot }
        guard placed > 0 else { return "nothing is backed up yet" }
        if let unsaved = sets.first(where: { $0.snapshots == 0 }) {
            return "\(SafeText.line(unsaved.name)) is not backed up yet"
        }
        let all = placed == 1 ? "the only chunk is" : "all \(HumanText.number(placed)) chunks are"
        let others =
            chunksUnplaced == 0
            ? ""
            : "; \(HumanText.number(chunksUnplaced)) more on none: accepted as lost, or of a backup that was interrupted"
        guard chunksInPieces > 0 else { return "\(all) on \(HumanText.count(quorum, "holder"))\(others)" }
        return "\(all) on as many holders as wanted, \(HumanText.number(chunksInPieces)) of them in pieces\(others)"
    }
}
