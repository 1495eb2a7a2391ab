import QuloudCore
import QuloudServices

extension StoreStatus {
    func findings(_ time: TimeText, hasBackups: Bool) -> [Finding] {
        let name = SafeText.line(name)
        var findings: [Finding] = []
        func add(_ severity: Finding.Severity, _ kind: Finding.Name, _ text: String, _ hint: String = "") {
            findings.append(Finding(severity, kind, of: self.name, text, hint: hint))
        }
        if let problem {
            let text =
                state == .failed ? "store \(name) cannot be used: \(SafeText.line(problem))" : SafeText.line(problem)
            add(isReadOnly ? .note : .attention, isFull ? .ownStoreFull : .ownStoreFailed, text, hint ?? "")
        }
        guard !isReadOnly else { return findings }
        let never = isUnseen ? "this machine has not seen it yet" : "has never had a complete replica"
        let since = currentAt.map { "was last up to date \(time.words($0))" } ?? never
        if isAway, isOverdue(time) {
            add(
                .attention, .ownStoreAway, "store \(name) is \(state.rawValue), and \(since)",
                "plug it in and mount it on \(place); if it is gone, run `quloud stores remove \(Wording.argument(name))`"
            )
        } else if problem == nil, !isAway, hasBackups, !isCurrent {
            add(
                isOverdue(time) && state == .unchecked ? .attention : .note, .ownStoreBehind,
                "store \(name) is behind\(lack), and \(since)",
                (state == .unchecked && bucket == nil ? "plug it in, if it is away; " : "")
                    + "the running node brings it up to date; `quloud repair` does it now")
        } else if isCurrent, lackingChunks > 0 {
            add(
                .note, .ownStoreBehind, "some snapshots cannot be restored from store \(name) alone\(lack)",
                "if another disk has that data, plug both in at the same time")
        }
        if needsOldPhrase {
            add(
                .attention, .ownStoreOldPhrase, "store \(name) still opens only with the previous recovery phrase",
                "keep that phrase until the store has been attached and has caught up")
        }
        if sharesDisk {
            add(
                .note, .ownStoreSameDisk, "store \(name) is on the same disk as this node or its files",
                "add a store on another disk, or a bucket")
        }
        return findings + (bucket?.findings(of: self.name, time) ?? [])
    }

    func isOverdue(_ time: TimeText) -> Bool { time.now > dueAt }

    private var lack: String { lackingChunks > 0 ? " (it lacks \(HumanText.count(lackingChunks, "chunk")))" : "" }
}

extension StoreStatus.Bucket {
    fileprivate func findings(of store: String, _ time: TimeText) -> [Finding] {
        guard let traits else { return [] }
        let name = "store \(SafeText.line(store))"
        var findings: [Finding] = []
        if traits.expiresObjects {
            findings.append(
                Finding(
                    .attention, .bucketRules, of: store, "\(name): \(BucketTraits.expiring)",
                    hint: BucketTraits.expiringHint))
        } else if traits.expiresOldVersions == false, let advice = traits.versionAdvice {
            findings.append(Finding(.note, .bucketRules, of: store, "\(name): \(advice)"))
        }
        guard lockSeconds > 0 else { return findings }
        if !traits.isLockProven {
            findings.append(
                Finding(
                    .attention, .bucketUnlocked, of: store,
                    "\(name) does not enforce Object Lock, so an intruder could erase it",
                    hint: "use a bucket with Object Lock enabled, or set lock_for to 0s"))
        } else if let lockedAt, time.now - lockedAt > lockSeconds * 1100 {
            findings.append(
                Finding(
                    .attention, .bucketUnlocked, of: store,
                    "the locks in \(name) were last extended \(time.words(lockedAt))",
                    hint:
                        "keep the node running, and allow its key s3:PutObjectRetention; `quloud events` has the error")
            )
        }
        return findings
    }
}

extension BucketTraits {
    package static let expiring = "a lifecycle rule deletes or archives its objects, which would destroy the backups"
    package static let expiringHint = "remove that rule, or limit it to another prefix"
    static let versionsHint = "add a lifecycle rule that expires noncurrent versions, for example after 30 days"

    /// Nil if deleting frees space.
    package var versionAdvice: String? {
        guard isVersioned, expiresOldVersions != true else { return nil }
        let rule = expiresOldVersions == nil ? "unless it has one, " : ""
        return "the bucket keeps old versions, so pruned data is still billed; \(rule)\(Self.versionsHint)"
    }
}
