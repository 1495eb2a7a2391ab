import QuloudCore
import QuloudServices

extension HolderStatus {
    func findings(_ time: TimeText) -> [Finding] {
        var findings: [Finding] = []
        if let problem, bucket != nil {
            findings.append(Finding(.attention, .storeTroubled, problem, hint: BucketStatus.troubleHint))
        } else if let problem {
            findings.append(Finding(.attention, .storeTroubled, problem, hint: diskHint))
        } else if let leavesAt {
            findings.append(leaving(by: leavesAt, time))
        } else if let excess = QuotaAdvice.excess(stored: storedBytes, capacity: capacityBytes, members: members) {
            findings.append(Finding(.note, .storeFull, excess.text, hint: excess.hint))
        } else if freeBytes <= 0 {
            findings.append(
                Finding(
                    .note, .storeFull, "this node has no space left for other members' backups",
                    hint: bucket != nil
                        ? "raise the capacity under Settings, or [holder] capacity in the file"
                        : "free some disk space, or change [holder] capacity or reserve_free, which are also under Settings"
                ))
        }
        if problem == nil, let bucket, let worst = bucket.failing?.max(by: { $0.count < $1.count }) {
            findings.append(worst.finding(.storeTroubled, of: "", in: bucket.address, time))
        } else if bucket != nil, problem == nil, unreadable > 0 {
            findings.append(
                Finding(
                    .note, .storeTroubled,
                    "\(HumanText.count(unreadable, "read")) from the bucket failed since the node started",
                    hint: "run `quloud scrub` to see whether that lasts, and why"))
        }
        if let capped = bucket?.finding(storedBytes: storedBytes) { findings.append(capped) }
        if let costly = bucket?.costFinding(storedBytes: storedBytes) { findings.append(costly) }
        findings += missed.map { missed in
            let name = missed.name ?? "node \(shortID(missed.node))"
            let span = HumanText.duration(Duration(reported: Double(time.now - missed.lastHeardAt) / 1000))
            return Finding(
                .attention, .friendMissed, of: name, "\(SafeText.line(name)) has been offline for \(span)",
                hint: "let its owner know: the machine may be off, or its node may have stopped")
        }
        findings += (incompatible ?? []).compactMap {
            $0.runs.finding(
                about: SafeText.line($0.name ?? "node \(shortID($0.node))"), effect: "it cannot back up to this node")
        }
        findings += members.flatMap { $0.findings(time) }
        if damagedChunks + missingChunks > 0 {
            findings.append(
                Finding(
                    .note, .storeDamaged,
                    "some data stored here for members is damaged or missing "
                        + "(\(HumanText.count(damagedChunks + missingChunks, "chunk"))); its owners will replace it",
                    hint: bucket != nil
                        ? "check that no lifecycle rule or other program changes the bucket"
                        : "if the number grows, check the disk with `smartctl -a`"))
        }
        return findings
    }

    /// A new index helps only if the data is gone.
    private var diskHint: String {
        switch StoreState.Fault.allCases.first(where: { "\($0)" == fault }) {
        case .hung: "check the disk, its cable and its mount; the node resumes by itself once the disk responds"
        case .unwritable:
            "check that the disk is mounted read-write, has space, and that the node's user may write to it"
        case .unreadable: "check the disk with `dmesg` and `smartctl -a`, and that the node's user may read it"
        case .absent, .missingFiles, nil:
            "check the disk and that it is mounted; if the data is gone for good, "
                + "stop the node and run `quloud fix blobs`"
        }
    }

    private func leaving(by end: Int64, _ time: TimeText) -> Finding {
        guard neededChunks > 0 else {
            return Finding(
                .note, .nodeLeaving, "this node is drained: members no longer need anything stored here",
                hint: trashedChunks > 0
                    ? "you can shut it down; if it keeps running, it empties its trash within days, "
                        + "which gives members time to undo a mistake"
                    : "run `quloud node retire` to finish, or `quloud node drain --cancel` to stay")
        }
        let needed = HumanText.count(neededChunks, "chunk")
        return Finding(
            end < time.now ? .attention : .note, .nodeLeaving,
            "this node is draining (deadline \(time.date(end))): members still need \(needed)",
            hint: "keep it running until they have moved their data")
    }
}
