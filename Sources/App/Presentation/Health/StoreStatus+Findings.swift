import QuloudCore
import QuloudOwner
import QuloudServices

extension StoreStatus {
    /// - Parameter exposed: the backups whose files are on its disk, and that have no other replica.
    func findings(_ time: TimeText, hasBackups: Bool, isSoleReplicaOf exposed: [String] = []) -> [Finding] {
        let name = SafeText.line(name)
        var findings: [Finding] = []
        func add(_ severity: Finding.Severity, _ kind: Finding.Name, _ text: String, _ hint: String = "") {
            findings.append(Finding(severity, kind, of: self.name, text, hint: hint))
        }
        if let problem {
            let since = destination?.since.map { " (since \(time.date($0)))" } ?? ""
            let text =
                state == .failed
                ? "store \(name) cannot be used\(since): \(SafeText.line(problem))" : SafeText.line(problem)
            let isExcused = isReadOnly || isFull && replacedBy != nil
            add(isExcused ? .note : .attention, isFull ? .ownStoreFull : .ownStoreFailed, text, hint ?? "")
        }
        if let replacement = replacementFinding { findings.append(replacement) }
        guard !isReadOnly else { return findings }
        let never = isUnseen ? "this machine has not seen it yet" : "has never had a complete replica"
        let since = currentAt.map { "was last up to date \(time.ago($0))" } ?? never
        if let away = awayFinding(time, since: since) {
            findings.append(away)
        } else if problem == nil, !isAway, hasBackups, !isCurrent, isAhead != true {
            add(
                isOverdue(time) && state == .unchecked ? .attention : .note, .ownStoreBehind,
                "store \(name) is behind\(lack), and \(since)",
                (state == .unchecked && bucket == nil ? "plug it in, if it is away; " : "")
                    + "the running node brings it up to date; `quloud repair` does it now")
        } else if isCurrent, lackingChunks > 0 {
            add(
                .note, .ownStoreBehind,
                "snapshots that need its \(HumanText.count(lackingChunks, "missing chunk")) cannot be restored from store \(name) alone",
                "if another disk has that data, plug both in at the same time; a store that was full may lack only "
                    + "unneeded data, until that is pruned everywhere")
        }
        if let filling = fillingFinding(time) { findings.append(filling) }
        if let damage = damageFinding(time) { findings.append(damage) }
        if needsOldPhrase {
            add(
                .attention, .ownStoreOldPhrase, "store \(name) still opens only with the previous recovery phrase",
                "keep that phrase until the store has been attached and has caught up")
        }
        if !exposed.isEmpty {
            add(
                .attention, .ownStoreSameDisk,
                "the only replica of \(HumanText.shortList(exposed)) is in store \(name), on the same disk as the files, "
                    + "and would be lost with them", "add a store on another disk, a bucket or a member")
        } else if sharesDisk {
            add(
                .note, .ownStoreSameDisk, "store \(name) is on the same disk as this node or its files",
                "add a store on another disk, or a bucket")
        }
        let failures = (failing ?? []).filter { $0.isLasting || !isAway }
        // One finding, because programs tell them apart by name and subject.
        if problem == nil, let worst = failures.filter({ $0.chore != .locks }).max(by: { $0.count < $1.count }) {
            findings.append(worst.finding(.ownStoreFailed, of: self.name, in: "store \(name)", time))
        }
        let ofBucket = [
            bucket?.rulesFinding(of: self.name), bucket?.lockFinding(of: self.name, failures.of(.locks), time),
        ]
        return findings + ofBucket.compactMap(\.self)
    }

    private func fillingFinding(_ time: TimeText) -> Finding? {
        guard let space, problem == nil, replacedBy == nil else { return nil }
        let isSoon = space.fullAt.map { Duration.milliseconds($0 - time.now) <= SpaceRule.warning } ?? false
        guard isSoon || SpaceRule.isAlmostFull(free: space.roomBytes, stored: space.ownBytes) else { return nil }
        let left = "it has room for \(Wording.bytes(space.roomBytes)) more"
        let state =
            isSoon
            ? "\(space.prospect(time)): \(left), and grows by \(Wording.bytes(space.growthBytes ?? 0)) a day"
            : "is almost full: \(left)"
        return Finding(
            isSoon ? .attention : .note, .ownStoreFilling, of: name, "store \(SafeText.line(name)) \(state)",
            hint: SpaceShortage.roomHint(for: name))
    }

    private var replacementFinding: Finding? {
        guard let replacedBy else { return nil }
        let (old, new) = (SafeText.line(name), SafeText.line(replacedBy))
        guard let replacementProblem else {
            return Finding(
                .note, .ownStoreReplacing, of: name,
                "store \(old) is being replaced by \(new), and is removed once that has all of its data",
                hint: "keep both connected, and the node running")
        }
        return Finding(
            .attention, .ownStoreReplacing, of: name, SafeText.line(replacementProblem), hint: replacementHint ?? "")
    }

    private func awayFinding(_ time: TimeText, since: String) -> Finding? {
        func finding(_ text: String, _ hint: String) -> Finding {
            Finding(.attention, .ownStoreAway, of: name, "store \(SafeText.line(name)) \(text)", hint: hint)
        }
        func remedy(_ whereabouts: DiskWhereabouts) -> String {
            DiskWhereabouts.remedy(whereabouts, name: name, place: place, uuid: uuid)
        }
        if let movedTo {
            return finding(
                "has moved to \(SafeText.line(movedTo)), and gets no backups there",
                "choose Add a disk in the web UI, or " + remedy(.moved(to: movedTo)))
        }
        guard isAway, isOverdue(time) else { return nil }
        if isUnmounted == true { return finding("is plugged in but not mounted, and \(since)", remedy(.unmounted)) }
        let mounting = place == uuid.map(DiskVolume.mountPoint(ofUUID:)) ? "" : " and mount it on \(place)"
        return finding(
            "is \(state.rawValue), and \(since)",
            "plug it in\(mounting); if it is gone, run `quloud stores remove \(Wording.argument(name))`")
    }

    func isOverdue(_ time: TimeText) -> Bool { time.now > dueAt }

    private var lack: String { lackingChunks > 0 ? " (it lacks \(HumanText.count(lackingChunks, "chunk")))" : "" }
}

extension StoreStatus.Bucket {
    fileprivate func rulesFinding(of store: String) -> Finding? {
        guard let traits else { return nil }
        let name = "store \(SafeText.line(store))"
        if traits.expiresObjects {
            return Finding(
                .attention, .bucketRules, of: store, "\(name): \(BucketTraits.expiring)",
                hint: BucketTraits.expiringHint)
        }
        guard !traits.warnings.isEmpty else { return nil }
        return Finding(.note, .bucketRules, of: store, "\(name): \(traits.warnings.joined(separator: "; also, "))")
    }

    fileprivate func lockFinding(of store: String, _ failure: ChoreFailure?, _ time: TimeText) -> Finding? {
        guard lockSeconds > 0 else { return nil }
        let name = "store \(SafeText.line(store))"
        // Until the first pass, the traits may be from before the lock was set.
        if let traits, !traits.isLockProven, failure != nil || lockedUntil != nil {
            return Finding(
                .attention, .bucketUnlocked, of: store, "\(name) \(traits.lockObstacle.text)",
                hint: "an intruder might erase it; \(traits.lockObstacle.hint), or set lock_for to 0s")
        }
        guard failure != nil || !isLockedAsAsked(time) else { return nil }
        let extent = lockedUntil.map { "is locked only until \(time.date($0))" } ?? "is not yet known to be locked"
        let text = "some data in \(name) \(extent)"
        if let failure {
            return Finding(
                failure.isLasting || !isLockedAsAsked(time) ? .attention : .note, .bucketUnlocked, of: store,
                "\(text), and extending the locks has failed: \(SafeText.line(failure.problem))",
                hint: "the key needs s3:PutObjectRetention and s3:GetObjectRetention; the node tries again within "
                    + "\(HumanText.duration(failure.pause)), and when it is restarted")
        }
        // A longer setting raises no alarm while the locks follow it. Each pass doubles the setting of its time.
        let (start, end) = (lockedAt ?? time.now, lockedUntil ?? .max)
        let isOverdue =
            !time.isPast(start) || time.now - start > min(lockSeconds * 1100, end / 100 * 55 - start / 100 * 55)
        return Finding(
            isOverdue ? .attention : .note, .bucketUnlocked, of: store, text,
            hint: "keep the node running; it extends the locks, with one request per object")
    }

    func isLockedAsAsked(_ time: TimeText) -> Bool { lockedUntil ?? .min >= time.now + lockSeconds * 1000 }
}
