import QuloudServices

extension HoldingsReport {
    package func text(_ time: TimeText) -> String {
        var facts = Facts()
        facts.add("keeps", "\(stored.text), from \(HumanText.count(runs, "backup")) of others")
        facts.add("since", "\(time.relative(oldestAt)), the newest \(time.relative(newestAt))")
        if let firstLeaseEndsAt, let lastLeaseEndsAt {
            facts.add(
                "promised until", "\(time.date(firstLeaseEndsAt)) at least, \(time.date(lastLeaseEndsAt)) at most")
        }
        if trashed.chunks > 0 { facts.add("in the trash", trashed.text) }
        if damaged.chunks + missing > 0 {
            facts.add("went bad", HumanText.count(damaged.chunks + missing, "chunk"))
        }
        facts.add(
            "asked for",
            "\(HumanText.number(proved)) proofs since the start, the last \(time.relative(lastProvedAt)); "
                + "\(HumanText.count(retrieved, "chunk")) given back")
        if let leavesAt { facts.add("leaving", "to be empty by \(time.date(leavesAt))") }
        facts.add("room", "\(HumanText.bytes(Int(freeBytes))) of \(HumanText.bytes(Int(capacityBytes))) left")
        for member in members {
            let quota = member.grantBytes.map { " of \(HumanText.bytes(Int($0)))" } ?? ""
            let lapse = member.lapsesAt.map { "; not renewed, last lease until \(time.date($0))" } ?? ""
            facts.add("for \(member.handle)", HumanText.bytes(Int(member.storedBytes)) + quota + lapse)
        }
        return facts.text
    }
}

extension ExtensionReport {
    package func text(_ time: TimeText) -> String {
        "the data of \(SafeText.line(member)) is kept until \(time.date(until)) at least "
            + "(\(HumanText.count(chunks, "lease")) extended)"
    }
}

extension UnlockReport {
    package func text(_ time: TimeText) -> String {
        "deleted \(HumanText.count(deletedChunks, "chunk")) of \(SafeText.line(member)) from the trash\n"
            + "until \(time.date(until)) or a restart of this node, what it prunes is deleted at once: "
            + "have it run quloud prune --unfinished"
    }
}

extension HoldingsReport.Kept {
    fileprivate var text: String { "\(HumanText.count(chunks, "chunk")), \(HumanText.bytes(Int(bytes)))" }
}

extension ScrubReport {
    package var text: String {
        let found = damaged == 0 ? "all are right" : "\(HumanText.count(damaged, "chunk")) went bad"
        return
            "read \(HumanText.count(chunks, "chunk")) in \(HumanText.duration(Duration(reported: seconds))): \(found)"
    }
}
