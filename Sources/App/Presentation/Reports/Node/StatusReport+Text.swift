import QuloudCore
import QuloudServices

extension StatusReport {
    /// The worst in one line, then what else there is to know, then the numbers.
    package func text(_ time: TimeText) -> String {
        let hint = isCalm ? "" : findings.first?.hint ?? ""
        var parts = [verdict + "\n" + (hint.isEmpty ? "" : "hint: \(SafeText.line(hint))\n")]
        let rest = findings.first.map { isCalm || $0.severity == .good ? findings : Array(findings.dropFirst()) } ?? []
        if !rest.isEmpty { parts.append(rest.text) }
        if let owner {
            parts.append(owner.facts(time).text)
            if !owner.sets.isEmpty { parts.append(owner.setTable(time)) }
            if let recoverability = owner.recoverability, !recoverability.backups.isEmpty {
                parts.append(recoverability.table(time))
            }
            if !owner.holders.isEmpty { parts.append(owner.holderTable(time)) }
        }
        if let holder { parts.append(holder.facts.text) }
        var node = Facts()
        let state = waiting.map { "waiting \($0)" } ?? (isRunning ? "running" : "not running")
        node.add("node", "\(shortID(self.node)), \(state), data in \(dataDirectory)")
        return (parts + [node.text]).joined(separator: "\n")
    }

    private var isCalm: Bool { findings.worst < .attention }

    /// The one line that matters.
    package var verdict: String {
        if !isCalm, let worst = findings.first { return SafeText.line(worst.text) }
        if let owner { return owner.calm }
        return holder.map { "all is well: this node keeps \(HumanText.count($0.chunks, "chunk")) for others" }
            ?? "all is well"
    }
}

extension OwnerStatus {
    package func facts(_ time: TimeText) -> Facts {
        var facts = Facts()
        facts.add(
            "snapshots", HumanText.number(snapshots) + (lastSnapshotAt.map { ", the last \(time.relative($0))" } ?? ""))
        facts.add("chunks", "\(HumanText.number(chunks)), \(HumanText.bytes(Int(sealedBytes))) sealed")
        if snapshots > 0 {
            facts.add(
                "recovery", "\(HumanText.count(headCopies, "other node keeps", "other nodes keep")) the catalog head")
        }
        if let end = recoverability?.keptUntil {
            facts.add("kept until", "\(time.date(end)), even if this node never renews its leases")
        }
        if witnessing.witnesses > 0 {
            facts.add(
                "witnesses",
                "\(HumanText.count(witnessing.witnesses, "node")) cosigned the history, \(HumanText.count(witnessing.entries, "entry", "entries"))"
            )
        }
        facts.add(
            "replicas",
            "\(HumanText.number(valid)) valid, \(HumanText.number(unproved)) unproved, "
                + "\(HumanText.number(suspect)) suspect, \(HumanText.number(lost)) lost, "
                + "\(HumanText.number(pending)) pending")
        facts.add("last audit", lastAudit.map { $0.text(time) } ?? "never")
        let proving = holders.compactMap { holder in
            holder.proving.map { "\(nodeText(holder.node, holder.name)) \($0.text)" }
        }
        if !proving.isEmpty { facts.add("audit now", proving.joined(separator: "; ")) }
        if drills.count > 1 {
            let each = drills.map {
                "\($0.set.isEmpty ? "others" : SafeText.line($0.set)) \(time.relative($0.finishedAt))"
            }
            facts.add("last drills", each.joined(separator: ", "))
        } else if let drill = drills.first {
            let first = HumanText.duration(Duration(reported: drill.firstFileSeconds))
            facts.add(
                "last drill",
                "\(time.relative(drill.finishedAt)): \(HumanText.count(drill.files, "file")) came back, the first after \(first)"
            )
        }
        if let databases {
            let sound = HumanText.count(databases.drilled - databases.lost.count, "database")
            facts.add("databases", "\(sound) came back and opened, the last drill \(time.relative(databases.lastAt))")
        }
        for work in work { facts.add("under way", work.line) }
        facts.add("next audit", nextAudit.map { $0 <= time.now ? "due now" : time.relative($0) } ?? "not planned")
        if let coverage { facts.add("covered", coverage.text) }
        return facts
    }

    package func setTable(_ time: TimeText) -> String {
        var table = Table([
            ("set", .left), ("schedule", .left), ("snapshots", .right), ("last", .left), ("next", .left),
        ])
        for set in sets {
            let next = set.nextAt.map { $0 <= time.now ? "due now" : time.relative($0) } ?? "when you ask"
            table.add([
                set.name, set.schedule ?? "–", HumanText.number(set.snapshots), time.relative(set.lastAt),
                set.isRunning ? "running" : next,
            ])
        }
        return table.text
    }

    package func holderTable(_ time: TimeText) -> String {
        var table = Table([
            ("holder", .left), ("label", .left), ("last seen", .left), ("valid", .right),
            ("unproved", .right), ("suspect", .right), ("lost", .right), ("size", .right), ("oldest proof", .left),
        ])
        for holder in holders {
            table.add([
                nodeText(holder.node, holder.name), holder.label, time.relative(holder.lastSeen),
                HumanText.number(holder.valid),
                HumanText.number(holder.unproved), HumanText.number(holder.suspect), HumanText.number(holder.lost),
                HumanText.bytes(Int(holder.sealedBytes)), time.relative(holder.valid > 0 ? holder.oldestProof : nil),
            ])
        }
        return table.text
    }
}

extension OwnerStatus.Proving {
    /// Behind the name of the one who does it.
    fileprivate var text: String {
        "is at \(HumanText.percent(share)) of what it keeps"
            + (secondsLeft.map { ", about \(HumanText.duration(Duration(reported: $0))) left" } ?? "")
    }
}

extension OwnerStatus.Coverage {
    fileprivate var text: String {
        let all = "every copy within \(HumanText.duration(Duration(reported: withinSeconds)))"
        guard sampledPerDay > 0 else { return all }
        return
            "\(all), and \(HumanText.number(sampledPerDay)) drawn at random each day: they catch a holder that lost 1 % in "
            + "\(HumanText.percent(detection)) of cases"
    }
}

extension OwnerStatus.Audit {
    package func text(_ time: TimeText) -> String {
        "\(time.relative(finishedAt)): \(HumanText.number(challenged)) challenged, \(HumanText.number(valid)) valid, "
            + "\(HumanText.number(suspect)) suspect, \(HumanText.number(lost)) lost"
    }
}

extension HolderStatus {
    private var harm: String {
        var parts: [String] = []
        if damagedChunks > 0 { parts.append("\(HumanText.count(damagedChunks, "chunk")) damaged") }
        if missingChunks > 0 { parts.append("\(HumanText.count(missingChunks, "chunk")) gone") }
        if unreadable > 0 { parts.append("\(HumanText.count(unreadable, "read")) failed since the start") }
        return parts.isEmpty ? "none" : parts.joined(separator: ", ")
    }

    package var facts: Facts {
        var facts = Facts()
        if let problem { facts.add("store", problem) }
        let trash = trashedChunks > 0 ? ", \(HumanText.number(trashedChunks)) more in the trash" : ""
        facts.add("for others", "\(HumanText.count(chunks, "chunk")), \(HumanText.bytes(Int(storedBytes)))\(trash)")
        facts.add(
            "room left",
            "\(HumanText.bytes(Int(freeBytes))) of \(HumanText.bytes(Int(capacityBytes)))")
        facts.add("damage", harm)
        if !dropped.isEmpty {
            let reasons = dropped.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            facts.add(
                "dropped", reasons.map { "\(HumanText.number($0.value)) \($0.key)" }.joined(separator: ", "))
        }
        return facts
    }
}
