import QuloudCore
import QuloudMembership
import QuloudOwner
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
                parts.append(
                    recoverability.table(
                        time, isUnchecked: owner.isUnchecked == true, stores: owner.stores ?? [],
                        isAlone: owner.isAlone == true))
            }
            if let rehearsals = owner.rehearsals { parts.append(rehearsals.table(time)) }
            if let stores = owner.stores { parts.append(stores.table(time)) }
            if !owner.holders.isEmpty { parts.append(owner.holderTable(time)) }
            if let tokens = owner.repairTokens { parts.append(tokens.text(time)) }
        }
        if let hub = machine.hub, hub.isCluster { parts.append(hub.table) }
        if let links = machine.links, !links.peers.isEmpty { parts.append(links.table) }
        if let holder { parts.append(holder.facts.text) }
        if let strangers { parts.append(strangers.facts(time).text) }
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
        return holder.map { "all is well: this node stores \(HumanText.count($0.chunks, "chunk")) for members" }
            ?? "all is well"
    }
}

extension OwnerStatus {
    package func facts(_ time: TimeText) -> Facts {
        var facts = Facts()
        facts.add(
            "snapshots", HumanText.number(snapshots) + (lastSnapshotAt.map { ", latest \(time.shortAgo($0))" } ?? ""))
        if isCheckingCatalog == true {
            facts.add("catalog", "being checked after an unclean shutdown; prunes wait until then")
        }
        for partial in partialSnapshots ?? [] {
            let size = "\(HumanText.count(partial.files, "file")) (\(HumanText.bytes(Int(partial.bytes))))"
            facts.add("partial", "snapshot \(shortID(partial.id)) with \(size), \(time.shortAgo(partial.createdAt))")
        }
        facts.add("chunks", "\(HumanText.number(chunks)) (\(HumanText.bytes(Int(sealedBytes))) encrypted)")
        if snapshots > 0, isAlone != true {
            facts.add("recovery", "catalog head on \(HumanText.count(headCopies, "holder"))")
        }
        if let end = recoverability?.keptUntil {
            facts.add("kept until", "\(time.date(end)), even if this node never renews its leases")
        }
        if witnessing.witnesses > 0 {
            let entries = HumanText.count(witnessing.entries, "entry", "entries")
            facts.add(
                "witnesses", "\(HumanText.count(witnessing.witnesses, "member")) cosigned the custody log (\(entries))")
        }
        if isAlone != true {
            facts.add(
                "replicas",
                "\(HumanText.number(valid)) valid, \(HumanText.number(unproved)) unproved, "
                    + "\(HumanText.number(suspect)) suspect, \(HumanText.number(lost)) lost, "
                    + "\(HumanText.number(pending)) pending")
        }
        facts.add("last audit", lastAudit.map { $0.text(time) } ?? "never")
        let proving = holders.compactMap { holder in
            holder.proving.map { "\(nodeText(holder.node, holder.name)) \($0.text)" }
        }
        if !proving.isEmpty { facts.add("auditing", proving.joined(separator: "; ")) }
        if drills.count > 1 {
            let each = drills.map {
                "\($0.set.isEmpty ? "others" : SafeText.line($0.set)) \(time.shortAgo($0.finishedAt))"
            }
            facts.add("last drills", each.joined(separator: ", "))
        } else if let drill = drills.first {
            let first = HumanText.duration(Duration(reported: drill.firstFileSeconds))
            facts.add(
                "last drill",
                "\(time.shortAgo(drill.finishedAt)): restored \(HumanText.count(drill.files, "file")), "
                    + "the first after \(first)")
        }
        if let phraseCheckedAt { facts.add("phrase", "checked against the paper \(time.shortAgo(phraseCheckedAt))") }
        if let databases {
            let sound = HumanText.count(databases.drilled - databases.lost.count, "database")
            facts.add("databases", "\(sound) restored and checked, last drill \(time.shortAgo(databases.lastAt))")
        }
        for work in work { facts.add("in progress", work.line) }
        guard isAlone != true else { return facts }
        facts.add("next audit", nextAudit.map { $0 <= time.now ? "due now" : time.relative($0) } ?? "not scheduled")
        if let coverage { facts.add("coverage", coverage.text) }
        return facts
    }

    package func setTable(_ time: TimeText) -> String {
        var table = Table([
            ("set", .left), ("schedule", .left), ("snapshots", .right), ("last", .left), ("next", .left),
        ])
        for set in sets {
            let next =
                set.nextAt.map { $0 <= time.now ? "due now" : time.relative($0) }
                ?? (set.isSuspended == true ? "suspended" : "on demand")
            table.add([
                set.name, set.schedule ?? "–", HumanText.number(set.snapshots), time.shortAgo(set.lastAt),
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
                nodeText(holder.node, holder.name), holder.label, time.shortAgo(holder.lastSeen),
                HumanText.number(holder.valid),
                HumanText.number(holder.unproved), HumanText.number(holder.suspect), HumanText.number(holder.lost),
                HumanText.bytes(Int(holder.sealedBytes)), time.shortAgo(holder.valid > 0 ? holder.oldestProof : nil),
            ])
        }
        let states = holders.compactMap { holder -> String? in
            guard let destination = holder.destination, destination.state != .ready else { return nil }
            let cause = destination.cause.map { ": \(SafeText.line($0))" } ?? ""
            return "\(SafeText.line(Self.title(of: holder))) is \(destination.text(time))\(cause)\n"
        }
        return table.text + states.joined()
    }
}

extension OwnerStatus.Proving {
    /// Behind the name of the one who does it.
    fileprivate var text: String {
        "at \(HumanText.percent(share))"
            + (secondsLeft.map { ", about \(HumanText.duration(Duration(reported: $0))) left" } ?? "")
    }
}

extension OwnerStatus.Coverage {
    fileprivate var text: String {
        let all = "every replica is audited within \(HumanText.duration(Duration(reported: withinSeconds)))"
        guard sampledPerDay > 0 else { return all }
        return "\(all), plus \(HumanText.number(sampledPerDay)) at random each day "
            + "(a \(HumanText.percent(detection)) chance of catching a holder that has lost 1 %)"
    }
}

extension OwnerStatus.Audit {
    package func text(_ time: TimeText) -> String {
        "\(time.shortAgo(finishedAt)): \(HumanText.number(challenged)) audited, \(HumanText.number(valid)) valid, "
            + "\(HumanText.number(suspect)) suspect, \(HumanText.number(lost)) lost"
    }
}

extension HolderStatus {
    private var harm: String {
        var parts: [String] = []
        if damagedChunks > 0 { parts.append("\(HumanText.count(damagedChunks, "chunk")) damaged") }
        if missingChunks > 0 { parts.append("\(HumanText.count(missingChunks, "chunk")) missing") }
        if unreadable > 0 { parts.append("\(HumanText.count(unreadable, "read")) failed since the daemon started") }
        return parts.isEmpty ? "none" : parts.joined(separator: ", ")
    }

    package var facts: Facts {
        var facts = Facts()
        if let problem { facts.add("store", problem) }
        if let indexChecked {
            facts.add(
                "index", "being checked after an unclean shutdown (\(Int(indexChecked * 100)) %); holders are served")
        }
        let trash = trashedChunks > 0 ? ", \(HumanText.number(trashedChunks)) more in the trash" : ""
        facts.add("for members", "\(HumanText.count(chunks, "chunk")), \(HumanText.bytes(Int(storedBytes)))\(trash)")
        facts.add(
            "free space",
            "\(HumanText.bytes(Int(freeBytes))) of \(HumanText.bytes(Int(capacityBytes)))")
        if let bucket {
            facts.add("bucket", "\(bucket.address) at \(bucket.endpoint)")
            let limit = bucket.limitBytes.map { "limit \(HumanText.bytes(Int($0)))" } ?? "no limit"
            facts.add(
                "read this month",
                "\(HumanText.bytes(Int(bucket.auditedBytes))) for audits, "
                    + "\(HumanText.bytes(Int(bucket.scrubbedBytes))) for scrubs (\(limit))")
        }
        facts.add("damage", harm)
        if !dropped.isEmpty {
            let reasons = dropped.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            facts.add(
                "dropped messages", reasons.map { "\(HumanText.number($0.value)) \($0.key)" }.joined(separator: ", "))
        }
        return facts
    }
}
