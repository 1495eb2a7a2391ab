import QuloudCore
import QuloudServices

extension AuditReport {
    /// One line of counts, what is behind them, each replica that is lost, and each node that is silent.
    package var text: String {
        guard challenged > 0 || !silent.isEmpty || !slow.isEmpty || !unaskedHolders.isEmpty else {
            return (storeLines.isEmpty ? ["no \(noun)s to audit"] : storeLines).joined(separator: "\n")
        }
        var lines = counts
        if released > 0 {
            lines.append(
                "released \(HumanText.count(released, "excess replica")) on holders that are back online")
        }
        if let detection {
            lines.append(
                "a sample of this size has a \(HumanText.percent(detection)) chance of catching a "
                    + "\(onlyStore == nil ? "holder" : "store") that has lost 1 % of its \(noun)s")
        }
        lines += slow.map {
            "\(who($0.node, $0.name, $0.label)) needs days for a full audit and has reached "
                + "\(HumanText.percent($0.share)); the running node will continue it"
        }
        lines += silent.map { $0.text(grace: graceSeconds) }
        lines += (postponed ?? []).map {
            "\(who($0.node, $0.name, $0.label)) could not read \(HumanText.count($0.replicas, noun)) just now"
                + ($0.problem.map { ": \(SafeText.line($0))" } ?? "")
        }
        lines += unaskedHolders.map(\.text) + storeLines
        return lines.joined(separator: "\n") + "\n" + findings
    }

    /// With one store and no holder, each chunk is stored once, and its owner has never met the other word.
    private var noun: String { onlyStore == nil ? "replica" : "chunk" }

    private var counts: [String] {
        let place = onlyStore.map { " in store \(SafeText.line($0))" } ?? ""
        // An older daemon does not report it.
        let compared = byChunkProof ?? max(0, challenged - bySums)
        let methods =
            "; \(HumanText.count(bySums, "replica")) checked by aggregate proof, "
            + "\(HumanText.number(compared)) compared with local files (\(HumanText.count(fromSource, "chunk")))"
        return [
            "audited \(HumanText.count(challenged, noun))\(place): \(HumanText.number(valid)) valid, "
                + "\(HumanText.number(undecided)) undecided, \(HumanText.number(lostCount)) lost",
            "verified \(HumanText.bytes(Int(provenBytes))) in \(HumanText.duration(Duration(reported: seconds)))"
                + (onlyStore == nil ? methods : ""),
        ]
    }

    /// What the counts leave out.
    private var storeLines: [String] {
        (stores ?? []).compactMap { store in
            let name = SafeText.line(store.name)
            guard store.state == .attached else {
                let absence = store.isAway ? "it is \(store.state.rawValue)" : "it is not open yet"
                return "store \(name) was not checked: \(store.problem.map(SafeText.line) ?? absence)"
            }
            guard listedStores?.contains(store.name) == true else { return nil }
            let found =
                store.lackingChunks == 0
                ? "nothing is missing" : "it lacks \(HumanText.count(store.lackingChunks, "chunk"))"
            return
                "store \(name) was listed, and \(found); `quloud audit --node \(Wording.argument(name))` downloads and verifies all of it"
        }
    }

    private var storeShortfall: Failure? {
        guard let stores else { return nil }
        if let failed = stores.filter({ $0.state == .failed }).shortfall { return failed }
        let unchecked = stores.flatMap { store in
            (store.failing ?? []).filter { $0.wasRequested == true && store.state == .attached }.map {
                "\($0.chore.title) failed in store \(store.name): \($0.problem)"
            }
        }
        if let unansweredStores {
            return Failure(
                .partly, unansweredStores.map { "store \($0) did not answer the audit" },
                hint: "check the disk or the connection, then run `quloud audit` again")
        }
        guard unchecked.isEmpty else {
            return Failure(.partly, unchecked, hint: "remove the cause, then run `quloud audit` again")
        }
        if let thin = stores.first(where: { $0.state == .attached && $0.lackingChunks > 0 && !$0.isCurrent }) {
            return Failure(
                .partly, "store \(thin.name) lacks \(HumanText.count(thin.lackingChunks, "chunk"))",
                hint: "run `quloud repair` to write them")
        }
        guard challenged == 0, !stores.contains(where: { $0.state == .attached }) else { return nil }
        let hint = stores.contains(where: \.isAway) ? "plug in and mount a disk" : "run `quloud stores` to see why"
        return Failure(.partly, "nothing was checked", hint: hint)
    }

    private var findings: String {
        guard !lost.isEmpty else { return "" }
        var table = Table([("state", .left), ("chunk", .left), ("holder", .left), ("label", .left), ("reason", .left)])
        for replica in lost {
            table.add([
                "lost", shortID(replica.chunk), nodeText(replica.node, replica.name), replica.label, replica.reason,
            ])
        }
        return "\n" + table.text
    }

    private var lostCount: Int { lost.count + silent.reduce(0) { $0 + $1.givenUp } }

    private var unaskedHolders: [UnaskedNodeReport] { unasked ?? [] }

    /// What is lost, or could not be asked; nil when all was proved.
    package var loss: Failure? {
        let wait = wasBrokerUnreachable == true ? "the repair has to wait for the broker; once it is back, " : ""
        if lostCount > 0 {
            return Failure(
                .loss, "\(HumanText.count(lostCount, "\(noun) is", "\(noun)s are")) lost",
                hint: "\(wait)run `quloud repair` to replace \(lostCount == 1 ? "it" : "them")")
        }
        if let chunksWithoutReplica, chunksWithoutReplica > 0 {
            let text =
                onlyStore == nil
                ? "\(HumanText.count(chunksWithoutReplica, "chunk has", "chunks have")) no replica left"
                : "\(HumanText.count(chunksWithoutReplica, "chunk is", "chunks are")) lost"
            return Failure(
                .loss, text,
                hint: "\(wait)run `quloud repair` to upload them again from this machine")
        }
        if !unaskedHolders.isEmpty {
            let peers = HumanText.count(unaskedHolders.count, "holder was", "holders were")
            return Failure(
                .partly, "\(peers) not checked: \(UnaskedNodeReport.reason)",
                hint: "run `quloud audit` again once the broker is back")
        }
        if silent.contains(where: { $0.isStoreUnusable == true }) {
            return Failure(
                .partly, "a holder's store is unusable, so its replicas do not count",
                hint: "run `quloud status` to see what to do")
        }
        if silent.contains(where: { $0.isIncompatible == true }) {
            return Failure(
                .partly, "a holder has no protocol version in common with this node",
                hint: "upgrade the older of the two, then run `quloud audit` again")
        }
        if !silent.isEmpty {
            return Failure(
                .partly, "\(HumanText.count(silent.count, "holder")) did not answer the audit",
                hint: "bring any offline holders back online, then run `quloud audit` again")
        }
        if undecided > 0 {
            return Failure(
                .partly, "\(HumanText.count(undecided, "\(noun) was", "\(noun)s were")) not proved",
                hint: "run `quloud status` to see what to do, then run `quloud audit` again")
        }
        guard !slow.isEmpty else { return storeShortfall }
        return Failure(
            .partly, "\(HumanText.count(slow.count, "holder")) did not finish the audit",
            hint: "leave the node running to finish it; `quloud status` shows the progress")
    }
}

extension UnaskedNodeReport {
    static let reason = "the broker is unreachable and there is no direct link"

    fileprivate var text: String {
        let copies = HumanText.count(replicas, "replica")
        return "\(who(node, name, label)) was not checked: \(Self.reason); \(copies) not audited"
    }
}

extension SilentNodeReport {
    package func text(grace: Double) -> String {
        let who = who(node, name, label)
        guard isIncompatible != true else {
            return "\(who) runs an incompatible version; \(HumanText.count(replicas, "replica")) not audited"
        }
        let clock = clockLeadSeconds.map { " because its clock is \(HumanText.clock($0))" } ?? ""
        var what =
            owesProof || clockLeadSeconds != nil
            ? "\(who) does not answer audits\(clock)" : "\(who) is offline"
        if isStoreUnusable == true { what = "\(who) reports that its store is unusable" }
        guard givenUp == 0 else {
            return "\(what); declared lost, with \(HumanText.count(givenUp, "replica"))"
        }
        let silent = silentSeconds < 1 ? "" : " (\(HumanText.duration(Duration(reported: silentSeconds))) so far)"
        return "\(what); its replicas will be replaced after "
            + "\(HumanText.duration(Duration(reported: grace)))\(silent); "
            + "\(HumanText.count(replicas, "replica")) not audited"
    }
}

/// A friend by name, anybody else by id and label.
private func who(_ node: String, _ friend: String?, _ label: String) -> String {
    let id = SafeText.line(nodeText(node, friend))
    let name = label.isEmpty ? id : "\(id) (\(SafeText.line(label)))"
    return friend == nil ? "node \(name)" : name
}
