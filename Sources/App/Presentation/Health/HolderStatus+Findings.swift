import QuloudCore
import QuloudServices

extension HolderStatus {
    func findings(_ time: TimeText) -> [Finding] {
        var findings: [Finding] = []
        if let problem {
            findings.append(
                Finding(
                    .attention, .storeTroubled, problem,
                    hint:
                        "check the volume and its mount; what is gone for good is found by a new index: move index.sqlite* out of the "
                        + "data directory and restart the node"))
        } else if let leavesAt {
            findings.append(leaving(by: leavesAt, time))
        } else if freeBytes <= 0 {
            findings.append(
                Finding(
                    .note, .storeFull, "there is no room left for new chunks of others",
                    hint: "make room, or change [holder] capacity or reserve_free"))
        }
        findings += missed.map { missed in
            let name = missed.name ?? "node \(shortID(missed.node))"
            let span = HumanText.duration(Duration(reported: Double(time.now - missed.lastHeardAt) / 1000))
            return Finding(
                .attention, .friendMissed, of: name, "nothing from \(SafeText.line(name)) for \(span)",
                hint: "its owner wants to know: is the machine on, and does its node run?")
        }
        findings += (incompatible ?? []).compactMap {
            $0.runs.finding(
                about: SafeText.line($0.name ?? "node \(shortID($0.node))"), effect: "it cannot back up here")
        }
        findings += members.flatMap { $0.findings(time) }
        if damagedChunks + missingChunks > 0 {
            findings.append(
                Finding(
                    .note, .storeDamaged,
                    "\(HumanText.count(damagedChunks + missingChunks, "chunk")) of others went bad here; their owners "
                        + "replace them", hint: "if the number grows, check the disk: smartctl -a"))
        }
        return findings
    }

    private func leaving(by end: Int64, _ time: TimeText) -> Finding {
        guard neededChunks > 0 else {
            return Finding(
                .note, .nodeLeaving, "this node is leaving, and owners need nothing of it any more",
                hint: trashedChunks > 0
                    ? "it can go; its trash empties by itself within days, in case an owner was wrong"
                    : "it can go; quloud node drain --cancel lets it stay")
        }
        let needed = HumanText.count(neededChunks, "chunk")
        return Finding(
            end < time.now ? .attention : .note, .nodeLeaving,
            "this node is leaving, to be empty by \(time.date(end)): owners still need \(needed)",
            hint: "leave it running until they have moved away")
    }
}
