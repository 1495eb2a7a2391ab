import QuloudCore
import QuloudOwner
import QuloudServices

extension OwnerStatus {
    func findings(_ time: TimeText, isBrokerAway: Bool = false) -> [Finding] {
        var findings =
            (awaitedSources ?? []).map(\.finding)
            + [unchecked?.finding(recoverability?.backups ?? [])].compactMap(\.self)
        findings += obstacles(time)
        findings += (stores ?? []).flatMap {
            $0.findings(time, hasBackups: snapshots > 0, isSoleReplicaOf: exposed(by: $0))
        }
        findings += chunkFindings
        findings += setFindings(time) + suspensionFindings(time)
        findings += drillFindings(time)
        findings += (failedChecks ?? []).map { $0.finding(time) }
        findings += (rehearsals ?? []).compactMap { $0.finding(time) }
        findings += holderFindings(time)
        findings += fullHolders.findings
        findings += headFindings
        if let recoverability {
            findings += recoverability.findings(
                offline: offlineHolders, unusable: unusableHolders, isBrokerAway: isBrokerAway,
                stores: stores ?? [], time)
        }
        findings += sets.flatMap(upkeepFindings)
        findings += keyFindings(time)
        findings += keyNotices(time)
        return findings.map(excusingGrowth)
    }

    /// The backups whose only replica is in this store, on the disk of their own files.
    private func exposed(by store: StoreStatus) -> [String] {
        (recoverability?.backups ?? []).filter { $0.onlyOnSourceDisk?.contains(store.name) == true }.map(\.title)
    }

    private var offlineHolders: [String] {
        holders.filter { $0.silentSeconds != nil && $0.valid + $0.unproved + $0.suspect > 0 }.map(Self.title)
    }

    private var unusableHolders: [String] {
        holders.filter { $0.store == .unusable }.map(Self.title).filter(offlineHolders.contains)
    }

    static func title(of holder: Holder) -> String {
        holder.name ?? (holder.label.isEmpty ? shortID(holder.node) : holder.label)
    }

    /// What is wrong with a set, apart from its backups.
    private func upkeepFindings(_ set: SetReport) -> [Finding] {
        let name = SafeText.line(set.name)
        var findings: [Finding] = []
        if let problem = set.afterProblem {
            findings.append(
                Finding(
                    .attention, .commandFailed, of: set.name,
                    "the `after` command for the last backup of \(name) \(SafeText.line(problem))",
                    hint: "check that any service stopped by the `before` command is running again; "
                        + "the next backup runs both commands"))
        }
        if let problem = set.keepProblem {
            findings.append(
                Finding(
                    .attention, .keepAmbiguous, of: set.name,
                    "the retention policy of \(name) is not being applied: \(SafeText.line(problem))",
                    hint: "edit the configuration, then run `quloud reload`"))
        }
        return findings
    }

    private func keyNotices(_ time: TimeText) -> [Finding] {
        [
            keyDisclosures?.findings(time), revokedWorkers?.findings(time), oldKeys?.findings(time),
            waitingRooms?.map(\.finding),
        ].flatMap { $0 ?? [] }
    }

    /// Of keys that the owner can still refuse.
    private func keyFindings(_ time: TimeText) -> [Finding] {
        keyRequests.filter { $0.isOpen && ($0.readyAt ?? .max) > time.now }.map { request in
            let when = request.readyAt.map { time.words($0) } ?? "once enough trustees have been asked"
            let (person, vault) = (SafeText.line(request.person), SafeText.line(request.vault))
            return Finding(
                .attention, .keyAsked, of: request.id,
                "\(person) has requested the key to vault \(vault) and will get it \(when)",
                hint: "to refuse, run `quloud requests veto \(shortID(request.id))`")
        }
    }

    /// What keeps the owner from working at all.
    private func obstacles(_ time: TimeText) -> [Finding] {
        var findings: [Finding] = []
        if let text = hold?.text(time) {
            findings.append(Finding(.note, .paused, text, hint: hold?.until == nil ? "" : "quloud resume"))
        }
        if isUnchecked == true {
            findings.append(Finding(.note, .notChecked, "the holders have not been checked since the node started"))
        }
        if let historyProblem {
            let isEmpty = snapshots == 0 && hasForgotten != true
            let hint = isEmpty ? HistoryError.adviceWhenEmpty : HistoryError.advice
            findings.append(Finding(.attention, .historyOld, historyProblem, hint: hint))
        }
        if let fork = witnessing.forks.last {
            findings.append(
                Finding(
                    .attention, .historyForked,
                    "another machine is using this recovery phrase, or this machine was rolled back: "
                        + "a witness has a checkpoint signed with your key that is not in this node's history "
                        + "(found \(time.ago(fork.foundAt)))",
                    hint: "stop the other machine, or run `quloud recover` on this one if it was rolled back; "
                        + "if neither applies, your recovery phrase is compromised: "
                        + "replace it with `quloud key rotate --root`"))
        }
        if let clockProblem {
            findings.append(
                Finding(
                    .attention, .clockOff, "\(clockProblem): backups and audits fail until it is corrected",
                    hint: "set this machine's clock, \(Self.clockExample)"))
        }
        if let logProblem {
            findings.append(
                Finding(
                    .attention, .logsStuck, SafeText.line(logProblem),
                    hint: "\(Wording.connectAll), then run `quloud repair`; "
                        + "`quloud log list` shows how many events are waiting"))
        }
        if let brokerProblem {
            findings.append(
                Finding(
                    .attention, .brokerStuck, brokerProblem,
                    hint: "check the disk and the broker's log on the broker host"))
        }
        return findings
    }

    /// A first backup takes days on many lines: that is no reason for alarm.
    package var makesFirstSnapshot: Bool { snapshots == 0 && work.contains { $0.kind == .backup } }
    private var firstSnapshot: String {
        let restorable = partialSnapshots?.last.map { "\(HumanText.count($0.files, "file")) can be restored so far" }
        let share = work.first { $0.kind == .backup }?.shareText
        return
            "\(restorable ?? "nothing can be restored yet"): the first backup is still running\(share.map { ", at \($0)" } ?? "")"
    }

    static let clockExample = "for example with `timedatectl set-ntp true`"

    private var chunkFindings: [Finding] {
        var findings: [Finding] = []
        if makesFirstSnapshot {
            findings.append(Finding(.note, .noSnapshot, firstSnapshot))
        } else if snapshots == 0, let partial = partialSnapshots?.last {
            findings.append(
                Finding(
                    .attention, .noSnapshot,
                    "no backup has finished; \(HumanText.count(partial.files, "file")) can be restored from a partial snapshot",
                    hint:
                        "run the backup again to continue it, or `quloud restore \(shortID(partial.id)) --to FOLDER` if the files are lost"
                ))
        } else if chunks > chunksUnplaced, snapshots == 0, !storesOnlyLogs {
            findings.append(
                Finding(
                    .attention, .noSnapshot, "there are no snapshots, so nothing can be restored",
                    hint: "run `quloud backup FOLDER`; `quloud snapshots --forgotten` lists the snapshots "
                        + "that `quloud undelete` may be able to bring back"))
        }
        if chunks == 0, !makesFirstSnapshot {
            findings.append(
                Finding(.note, .nothingBackedUp, "nothing has been backed up yet", hint: "quloud backup FOLDER"))
        }
        if chunksWithoutReplica > 0 {
            findings.append(
                Finding(
                    .loss, .chunksLost, lossText,
                    hint: lossHint))
        }
        if unlearntSnapshots > 0 {
            findings.append(
                Finding(
                    .attention, .snapshotsUnlearnt,
                    "\(HumanText.count(unlearntSnapshots, "snapshot")) cannot be audited or repaired: no destination has "
                        + "returned \(unlearntSnapshots == 1 ? "its manifest" : "their manifests") since the recovery",
                    hint: "\(Wording.connectAll), then run `quloud repair`"))
        }
        if chunksBelowQuorum > 0 {
            findings.append(
                Finding(
                    isShortageBrief ? .note : .attention, .chunksBelowQuorum, shortageText,
                    hint: shortageHint))
        }
        if endedLeases > 0 {
            findings.append(
                Finding(
                    .attention, .leasesEnded,
                    "holders may delete some of your data: "
                        + "\(HumanText.count(endedLeases, "lease has", "leases have")) expired",
                    hint: "start the node with `quloud node`; it renews leases automatically"))
        }
        if suspect > 0 {
            findings.append(
                Finding(
                    .note, .replicasSuspect, "\(copiesText(suspect, \.suspect)) suspect: the proof is overdue",
                    hint: "run `quloud audit` to check now"))
        }
        if unproved > 0 {
            findings.append(
                Finding(
                    .note, .replicasUnproved, "\(copiesText(unproved, \.unproved)) stored but not audited yet"))
        }
        return findings
    }

    /// As a member does who has only joined a room.
    private var storesOnlyLogs: Bool {
        sets.isEmpty && hasForgotten != true && recoverability?.backups.contains { $0.kind == .log } == true
    }

    /// "12 copies on garden and attic are"
    private func copiesText(_ total: Int, _ count: (Holder) -> Int) -> String {
        let names = holders.filter { count($0) > 0 }.map { SafeText.line(Self.title(of: $0)) }
        let place = names.isEmpty ? "" : " on \(HumanText.shortList(names))"
        return "\(HumanText.count(total, "replica"))\(place) \(total == 1 ? "is" : "are")"
    }

    /// Recoverability covers only the latest backups, whereas chunks are counted over all snapshots.
    private var lossText: String {
        let backups = recoverability?.backups ?? []
        let affected = backups.filter { $0.lostBytes > 0 }.map(\.title)
        let state = chunksInPieces == 0 ? "has no replica left" : "has too few replicas or pieces left to be restored"
        let chunks = HumanText.count(chunksWithoutReplica, "chunk")
        guard affected.isEmpty else {
            return "part of the backup of \(HumanText.shortList(affected)) \(state) (\(chunks) in total)"
        }
        let areIntact = !backups.isEmpty && backups.allSatisfy { $0.storedSpareHolders >= 0 }
        return "\(areIntact ? "the latest backups are intact, but other" : "some") data \(state) (\(chunks))"
    }

    private var shortageText: String {
        let backups = recoverability?.backups ?? []
        let affected = backups.filter { $0.storedSpareHolders < $0.wantedSpareHolders }
        let chunks = HumanText.count(chunksBelowQuorum, "chunk")
        var state = chunksInPieces == 0 ? "fewer replicas than required" : "fewer replicas or pieces than required"
        guard let first = affected.first else {
            let subject = backups.isEmpty ? "some" : "the latest backups have enough replicas, but other"
            return "\(subject) data has \(state) (\(chunks))"
        }
        let (stored, wanted) = (first.storedSpareHolders, first.wantedSpareHolders)
        let areAlike = affected.allSatisfy { $0.storedSpareHolders == stored && $0.wantedSpareHolders == wanted }
        if chunksInPieces == 0, areAlike, stored >= 0 { state = "only \(stored + 1) of \(wanted + 1) replicas" }
        return "part of the backup of \(HumanText.shortList(affected.map(\.title))) has \(state) (\(chunks) in total)"
    }

    private func drillFindings(_ time: TimeText) -> [Finding] {
        let known = Set(drills.map(\.set))
        let never = sets.filter { set in
            guard let drillWithinSeconds, let first = set.firstAt, !known.contains(set.name) else { return false }
            // The results of a lost machine's drills do not come back.
            return ![first, recoveredAt ?? first].contains { time.isWithin(Duration(reported: drillWithinSeconds), $0) }
        }
        let untested =
            recoveredAt == nil ? "never been tested with a restore drill" : "had no restore drill since the recovery"
        return never.map { set in
            Finding(
                .attention, .drillOld, of: set.name,
                "\(SafeText.line(set.name)) has \(untested)",
                hint:
                    "run `quloud drill \(Wording.argument(set.name))` to check that its files can be restored"
            )
        } + pastDrills(time) + databaseDrills(time)
    }

    private func databaseDrills(_ time: TimeText) -> [Finding] {
        (databases?.lost ?? []).map { lost in
            Finding(
                .loss, .drillFailed, of: lost.path.text,
                "\(lost.path) could not be restored in the drill \(time.ago(lost.at)): "
                    + SafeText.line(lost.problem),
                hint:
                    "\(Wording.connectAll), run `quloud audit` and `quloud repair`, then `quloud database drill` again")
        }
    }

    private func pastDrills(_ time: TimeText) -> [Finding] {
        drills.compactMap { drill in
            let of = drill.set.isEmpty ? "" : " of \(SafeText.line(drill.set))"
            guard drill.failed > 0 else {
                guard let limit = drillWithinSeconds, !time.isWithin(Duration(reported: limit), drill.finishedAt) else {
                    return nil
                }
                return Finding(
                    .attention, .drillOld, of: drill.set,
                    "the last drill\(of) was \(time.ago(drill.finishedAt))",
                    hint: "run `quloud drill` to check that files can be restored")
            }
            return Finding(
                .loss, .drillFailed, of: drill.set,
                "\(HumanText.count(drill.failed, "file"))\(of) could not be restored in the drill "
                    + time.ago(drill.finishedAt),
                hint: "\(Wording.connectAll), run `quloud audit` and `quloud repair`, then `quloud drill` again")
        }
    }

    /// The 24 words lead to nothing without a head.
    private var headFindings: [Finding] {
        guard snapshots > 0, headCopies < quorum, isAlone != true else { return [] }
        return [
            Finding(
                headCopies == 0 ? .attention : .note, .headThin,
                "recovering this machine requires the latest catalog head, but "
                    + HumanText.keepers(of: headCopies, quorum),
                hint:
                    "bring offline holders back online, and give full ones space; the running node sends it again within an hour"
            )
        ]
    }

    /// How many own stores have the item in addition to the quorum.
    func extraStores(of item: Recoverability.Item) -> Int {
        stores?.count { !$0.countsTowardsQuorum && item.stores?.contains($0.name) == true } ?? 0
    }

    /// What is to be said when nothing is wrong.
    var calm: String {
        let placed = chunks - chunksUnplaced
        if makesFirstSnapshot { return firstSnapshot }
        if isUnchecked == true { return "not checked yet: the node has just started" }
        guard placed > 0 else { return "nothing has been backed up yet" }
        if let unsaved = sets.first(where: { $0.snapshots == 0 }) {
            return "\(SafeText.line(unsaved.name)) has not been backed up yet"
        }
        let backups = recoverability?.backups ?? []
        let restorable = backups.filter(\.isRestorable).map(\.title)
        let lead = restorable.isEmpty ? "" : "\(HumanText.shortList(restorable)) can be restored; "
        if isAlone == true { return lead + (stores ?? []).outcome }
        if chunksBelowQuorum > 0 {
            return lead + "not all replicas are on holders yet" + (stores.map { "; " + $0.outcome } ?? "")
        }
        if let chosen = backups.destinationsText { return lead + chosen + (stores.map { "; " + $0.outcome } ?? "") }
        let all = placed == 1 ? "the only chunk is" : "all \(HumanText.number(placed)) chunks are"
        // A set can have its own replication factor.
        let isUniform =
            chunksInPieces == 0 && backups.allSatisfy { $0.wantedSpareHolders + 1 - extraStores(of: $0) == quorum }
        let place = isUniform ? HumanText.count(quorum, "holder") : "the required number of holders"
        let coded = chunksInPieces == 0 ? "" : " (\(HumanText.number(chunksInPieces)) erasure-coded)"
        let others =
            chunksUnplaced == 0
            ? ""
            : ", not counting \(HumanText.number(chunksUnplaced)) accepted as lost or left by an interrupted backup"
        return "\(lead)\(all) on \(place)\(coded)\(others)" + (stores.map { "; " + $0.outcome } ?? "")
    }
}
