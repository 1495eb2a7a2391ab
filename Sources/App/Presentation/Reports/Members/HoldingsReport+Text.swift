import QuloudServices

extension HoldingsReport {
    package func text(_ time: TimeText) -> String {
        var facts = Facts()
        facts.add("stored", "\(stored.text), from \(HumanText.count(runs, "backup")) by other members")
        facts.add("received", "oldest \(time.shortAgo(oldestAt)), newest \(time.shortAgo(newestAt))")
        if let firstLeaseEndsAt, let lastLeaseEndsAt {
            facts.add(
                "leases end", "between \(time.date(firstLeaseEndsAt)) and \(time.date(lastLeaseEndsAt))")
        }
        if trashed.chunks > 0 { facts.add("in the trash", trashed.text) }
        if damaged.chunks + missing > 0 {
            facts.add("damage", "\(HumanText.count(damaged.chunks + missing, "chunk")) damaged or missing")
        }
        facts.add(
            "served",
            "\(HumanText.count(proved, "proof")) (last: \(time.shortAgo(lastProvedAt))) and "
                + "\(HumanText.count(retrieved, "chunk")) since the daemon started")
        if let leavesAt { facts.add("draining", "to be empty by \(time.date(leavesAt))") }
        facts.add("free space", "\(HumanText.bytes(Int(freeBytes))) of \(HumanText.bytes(Int(capacityBytes)))")
        for member in members {
            let quota = member.grantBytes.map { " of \(HumanText.bytes(Int($0)))" } ?? ""
            let lapse = member.lapsesAt.map { "; not renewed, last lease ends \(time.date($0))" } ?? ""
            facts.add("for \(member.handle)", HumanText.bytes(Int(member.storedBytes)) + quota + lapse)
        }
        strangers?.add(to: &facts, time)
        if let witnessKey { facts.add("witness key", witnessKey) }
        return facts.text
    }
}

extension ExtensionReport {
    package func text(_ time: TimeText) -> String {
        "the data of \(SafeText.line(member)) will be kept until at least \(time.date(until)) "
            + "(\(HumanText.count(chunks, "lease")) extended)"
    }
}

extension UnlockReport {
    package func text(_ time: TimeText) -> String {
        "deleted \(HumanText.count(deletedChunks, "chunk")) of \(SafeText.line(member)) from the trash\n"
            + "until \(time.date(until)), or until this daemon restarts, data that it prunes is deleted at once; "
            + "ask its owner to run `quloud prune --unfinished`"
    }
}

extension HoldingsReport.Kept {
    fileprivate var text: String { "\(HumanText.count(chunks, "chunk")), \(HumanText.bytes(Int(bytes)))" }
}

extension ScrubReport {
    package var text: String {
        var found =
            totalDamaged == 0 ? "no damage found" : "\(HumanText.count(totalDamaged, "chunk")) damaged or missing"
        if totalDamaged > damaged { found += ", \(totalDamaged - damaged) of them known before" }
        let took = HumanText.duration(Duration(reported: seconds))
        return "checked \(HumanText.count(chunks, "chunk")) in \(took): \(found)"
    }
}
