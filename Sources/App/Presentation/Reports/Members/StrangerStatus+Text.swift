import QuloudCore
import QuloudServices

extension StrangerStatus {
    package func text(_ time: TimeText) -> String {
        guard self != StrangerStatus() else { return "this node neither hosts strangers, nor stores for or with them" }
        var parts = [facts(time).text]
        if let strangers = door?.strangers, !strangers.isEmpty {
            var table = Table([("stranger", .left), ("as a holder", .left), ("joined", .left), ("last seen", .left)])
            for one in strangers {
                table.add([
                    shortID(one.node), one.holder.map(shortID) ?? "–", time.shortAgo(one.joinedAt),
                    time.shortAgo(one.seenAt),
                ])
            }
            parts.append(table.text)
        }
        return parts.joined(separator: "\n")
    }

    package func facts(_ time: TimeText) -> Facts {
        var facts = Facts()
        if isStranger { facts.add("open network", "joined as a \(isPseudonymous ? "pseudonymous owner" : "stranger")") }
        if isPseudonymous, !isStranger { facts.add("open network", "this pseudonymous owner has joined none") }
        if let door {
            let state =
                !door.isOpen ? "closed to new strangers" : door.count < door.countMax ? "anybody may join" : "full"
            facts.add("open network", "\(state); \(door.count) of \(door.countMax) places taken")
            if let link = door.link { facts.add("link", link) }
        }
        offer?.add(to: &facts, time)
        if let copies {
            if !isStranger { facts.add("with members", HumanText.count(copies.withFriends, "replica")) }
            let holders =
                HumanText.count(copies.holders, "holder") + (copies.holders > 1 ? ", who may all be one person" : "")
            facts.add("with strangers", "\(HumanText.count(copies.withStrangers, "replica")) on \(holders)")
        }
        return facts
    }

    var findings: [Finding] {
        var findings = (copies?.dependent ?? []).map { name in
            Finding(
                .note, .strangersOnly, of: name,
                "\(SafeText.line(name)) could not be recovered without strangers, who may all be one person",
                hint:
                    "keep a replica of your own with `quloud stores add NAME FOLDER`; "
                    + "`quloud status --if-lost strangers` lists the files"
            )
        }
        // A store that cannot start is reported as a component.
        if let problem = offer?.problem, offer?.storedBytes != nil {
            findings.append(
                Finding(
                    .attention, .storeTroubled, of: "strangers",
                    "the store for strangers cannot be used: \(SafeText.line(problem))",
                    hint: "check its disk, or give it up with `quloud strangers offer 0 --now`"))
        }
        return findings
    }
}

extension StrangerStatus.Offer {
    func add(to facts: inout Facts, _ time: TimeText) {
        facts.add("for strangers", terms(time))
        if let problem { facts.add("their store", SafeText.line(problem)) }
        if let use { facts.add("they use", use) }
        if let damagedChunks, damagedChunks > 0 {
            facts.add("their data", "\(HumanText.count(damagedChunks, "chunk")) damaged or missing")
        }
    }

    private func terms(_ time: TimeText) -> String {
        guard capacityBytes > 0 else {
            return "withdrawn; their data will be deleted \(endsAt.map { time.relative($0) } ?? "after its notice")"
        }
        return
            "\(HumanText.bytes(Int(capacityBytes))), at most \(HumanText.bytes(Int(eachBytes))) each, in \(SafeText.line(folder))"
    }

    private var use: String? {
        guard let storedBytes, let freeBytes else { return nil }
        let text = "\(HumanText.bytes(Int(storedBytes))); \(HumanText.bytes(Int(freeBytes))) free"
        if capacityBytes > 0, storedBytes > capacityBytes {
            return text + ". That is more than the offer, and stays while its owners renew it; "
                + "`quloud strangers offer 0` has them move all of it away, after which you can offer less"
        }
        guard freeBytes < (capacityBytes - storedBytes) / 2, storedBytes < capacityBytes / 10 * 9 else { return text }
        return text
            + ". The rest of the disk is full, or set aside for members; "
            + "`quloud config set holder.capacity SIZE` sets aside less"
    }
}
