import QuloudCore
import QuloudOwner
import QuloudServices

/// What is wrong with the holders that keep this owner's copies.
extension OwnerStatus {
    func holderFindings(_ time: TimeText) -> [Finding] {
        let keeping = holders.filter { $0.valid + $0.unproved + $0.suspect > 0 }
        let isTooMany = keeping.count { $0.silentSeconds != nil } > min(spare ?? .max, keeping.count - 1)
        return keeping.flatMap { holder in
            let label = holder.label.isEmpty ? "node \(shortID(holder.node))" : holder.label
            let name = SafeText.line(holder.name ?? label)
            return [
                holder.runs?.finding(about: name, effect: "its replicas cannot be audited or restored"),
                leaving(holder, name, time), wrongClock(holder, name), avoided(holder, name), failedStore(holder, name),
                silence(holder, name, isTooMany: isTooMany, time),
            ].compactMap(\.self)
        }
    }

    private func leaving(_ holder: Holder, _ name: String, _ time: TimeText) -> Finding? {
        guard let end = holder.leavesAt else { return nil }
        let copies = HumanText.count(holder.valid + holder.unproved + holder.suspect, "replica")
        let what =
            holder.asksBackBytes.map {
                "\(name) has asked you to move \(HumanText.bytes(Int($0))) elsewhere by \(time.date(end))"
            } ?? "\(name) is draining (deadline \(time.date(end))) and still stores \(copies)"
        return Finding(
            end < time.now ? .attention : .note, .holderLeaving, of: name, what,
            hint: "keep this node running; it needs \(HumanText.count(quorum, "other holder")) "
                + "with free space to move the data")
    }

    private func wrongClock(_ holder: Holder, _ name: String) -> Finding? {
        guard let lead = holder.clockLeadSeconds else { return nil }
        return Finding(
            .attention, .holderClockOff, of: name,
            "the clock of \(name) is \(HumanText.clock(lead)), so its proofs do not count",
            hint: "set the clock on \(name), \(Self.clockExample)")
    }

    private func avoided(_ holder: Holder, _ name: String) -> Finding? {
        guard let record = holder.record, let reason = record.avoidedFor else { return nil }
        let why =
            reason == .losses
            ? "it lost \(HumanText.count(record.failures, "replica")) in the last 30 days"
            : "it answered only \(Int((record.presence ?? 0) * 100)) % of the checks in the last 30 days"
        return Finding(
            .note, .holderAvoided, of: name, "uploads prefer other holders to \(name): \(why)",
            hint: reason == .losses
                ? "ask its administrator to check the disk" : "ask its administrator to keep it online for longer")
    }

    private func failedStore(_ holder: Holder, _ name: String) -> Finding? {
        if holder.isArchived == true {
            return Finding(
                .attention, .holderStoreFailed, of: name,
                "objects in the bucket of \(name) are archived, so their replicas cannot be read and do not count",
                hint: "ask its administrator to remove the lifecycle rule, "
                    + "and to move the objects to a storage class with instant access")
        }
        guard let fault = holder.store else { return nil }
        let hint = "ask its administrator to run `quloud status` there"
        let cause = holder.destination?.cause.map { ": " + SafeText.line($0) } ?? ""
        guard fault == .unusable else {
            return Finding(
                chunksBelowQuorum > 0 ? .attention : .note, .holderStoreFailed, of: name,
                "the store of \(name) is read-only, so it takes no new data\(cause)", hint: hint)
        }
        return Finding(
            .attention, .holderStoreFailed, of: name,
            "the store of \(name) is unusable, so its replicas do not count\(cause)",
            hint: "\(hint); if its data is gone, run `quloud friends lost \(Wording.argument(Self.title(of: holder)))`")
    }

    private func silence(_ holder: Holder, _ name: String, isTooMany: Bool, _ time: TimeText) -> Finding? {
        guard let silent = holder.silentSeconds, holder.store != .unusable else { return nil }
        if name.hasPrefix(Strangers.namePrefix), let known = holder.destination, known.state == .refused,
            let cause = known.cause
        {
            return Finding(
                .attention, .holderSilent, of: name, "\(name) cannot be reached, because \(SafeText.line(cause))",
                hint:
                    "ask the host's administrator to let this node in; otherwise the replicas there will be replaced after "
                    + HumanText.duration(Duration(reported: graceSeconds)))
        }
        let isCutOff =
            recoverability.map { $0.unavailableBytes != nil || $0.items.contains { !$0.isRestorable } } ?? true
        // An owner whose own stores have everything loses nothing while all friends are off for a night.
        let blocksRestores = isTooMany && isCutOff
        return Finding(
            !blocksRestores && silent * 2 < graceSeconds ? .note : .attention, .holderSilent, of: name,
            "\(name) is offline (last seen \(time.ago(holder.lastSeen)))"
                + (blocksRestores ? "; too many holders are offline for a complete restore" : ""),
            hint: "check that it is switched on; its replicas will be replaced after "
                + "\(HumanText.duration(Duration(reported: graceSeconds))) offline")
    }
}
