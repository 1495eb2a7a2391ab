import QuloudCore
import QuloudServices
import QuloudSharing

extension TrustReport {
    /// What holds now, for whoever changed it.
    package func text(_ time: TimeText) -> String {
        guard needed > 0 else {
            let name = SafeText.line(vault)
            let state =
                former.isEmpty
                ? "nobody holds a key to vault \(name) any more"
                : "\(nodeList(former)) did not answer and may still hold the old key to vault \(name)"
            return state + "; what is backed up from now on has new keys"
        }
        var lines = [
            "vault \(SafeText.line(vault)): \(needed) of \(HumanText.count(trustees.count, "trustee")) open it together"
        ]
        lines += trustees.map { "  \($0.line)" }
        if needed == 1 { lines.append("each of them alone can read the vault: take friends who may") }
        lines += readers.isEmpty ? ["nobody may have the key yet: quloud vault entitle"] : readers.map { $0.line(time) }
        if !isSettled {
            lines.append(
                "trustees that were not told yet may still go by what held before: the node tells them when they are back"
            )
        }
        return lines.joined(separator: "\n")
    }

    /// The result of a veto.
    package func vetoText(_ time: TimeText) -> String {
        if let disclosure {
            return "too late: \(SafeText.line(disclosure.person)) obtained the key to vault \(SafeText.line(vault)) "
                + "on \(time.date(disclosure.at))"
        }
        return isSettled
            ? "refused: trustees forget that it was asked for"
            : "the veto is recorded, but too few trustees have confirmed it: the key may have been given, or may still be"
    }

    package var vetoShortfall: Failure? {
        if let disclosure {
            return Failure(
                .partly, "a veto cannot take back a key that was already given",
                hint: "to protect future backups with a new key: "
                    + "quloud vault entitle \(SafeText.line(vault)) --end \(shortID(disclosure.id))")
        }
        let unsettled = Failure(
            .partly, "some trustees did not answer", hint: "start their nodes, then run quloud requests")
        return shortfall ?? (isSettled ? nil : unsettled)
    }

    /// After `vault trust`: also fails if the trustees that have confirmed could not open the vault.
    package var trustShortfall: Failure? {
        let confirmed = trustees.count(where: \.isInformed)
        guard shortfall == nil, confirmed < needed else { return shortfall }
        return Failure(
            .partly, "nobody can obtain the key yet: \(confirmed) of the \(needed) needed trustees have confirmed",
            hint: "this node tries again every ten minutes; check that they are online and are holders")
    }

    package var shortfall: Failure? {
        let refusing = trustees.filter { $0.refusal != nil }
        guard !refusing.isEmpty else { return nil }
        return Failure(
            .partly, refusing.map { "\($0.title) does not take part: \($0.refusal ?? "")" },
            hint: "name another node: quloud vault trust")
    }
}

/// Names of members, or whole node ids, as a list in a sentence.
private func nodeList(_ nodes: [String]) -> String {
    nodes.map { $0.count == 64 ? "node \(shortID($0))" : SafeText.line($0) }.joined(separator: ", ")
}

extension Failure {
    /// For a list of requests or releases that lacks the reports of some trustees; `nil` if all have answered.
    package init?(silentTrustees: [String]) {
        guard !silentTrustees.isEmpty else { return nil }
        self.init(
            .partly, "the list may be incomplete: \(nodeList(silentTrustees)) did not answer",
            hint: "run this again when the trustees are online")
    }
}

extension TrustReport.Trustee {
    fileprivate var title: String { name.map(SafeText.line) ?? "node \(shortID(node))" }
    fileprivate var line: String {
        title + (isInformed ? "" : refusal == nil ? " (away; it is told later)" : " (refuses)")
    }
}

extension EntitlementReport {
    package func line(_ time: TimeText) -> String {
        let wait = delaySeconds > 0 ? ", \(HumanText.duration(Duration(reported: delaySeconds))) after asking" : ""
        let end = until.map { " until \(time.date($0 - 1))" } ?? ""
        let start = from > time.now + 60_000 ? " from \(time.date(from))" : ""
        return "\(shortID(id))  \(SafeText.line(person)) may read it\(start)\(end)\(wait)"
            + (isTransferable ? ", and hand that on" : "")
    }
}

extension [KeyRequestReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([("request", .left), ("asked", .left), ("by", .left), ("vault", .left), ("key", .left)])
        for request in self {
            let state =
                request.given > 0
                ? "given"
                : request.readyAt.map { $0 > time.now ? "from \(time.date($0))" : "ready" } ?? "too few were asked"
            table.add([shortID(request.id), time.date(request.askedAt), request.person, request.vault, state])
        }
        return table.text
    }
}

extension [KeyReleaseReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([("given", .left), ("to", .left), ("vault", .left), ("part of", .left)])
        for one in self {
            table.add([time.date(one.at), one.person, one.vault, one.trusteeName ?? "node \(shortID(one.trustee))"])
        }
        return table.text
    }
}

extension VaultOfferReport {
    /// How far the key is.
    package func text(_ time: TimeText) -> String {
        "vault \(SafeText.line(vault)) of \(SafeText.line(owner)): \(state(time))\n"
            + "  compare by phone who that is: \(ownerWords.joined(separator: " "))"
    }

    private func state(_ time: TimeText) -> String {
        if isEarly { return "you may have its key from \(time.date(from)) on" }
        if isOver, let until { return "your right to it ended \(time.relative(until))" }
        if !isAsked { return "nobody has asked for its key yet: quloud vault request \(SafeText.line(vault))" }
        guard let readyAt else { return "\(ready) of \(needed) trustees that are needed are there and ready" }
        guard readyAt > time.now else { return "the key is there: quloud vault open \(SafeText.line(vault)) --to DIR" }
        return "the key is there \(time.relative(readyAt)), unless its owner says no"
    }

    private var lies: [String] {
        wrong.isEmpty ? [] : ["\(wrong.map(SafeText.line).joined(separator: ", ")) gave a wrong part of the key"]
    }

    /// Why the vault could not be opened.
    package func shortfall(_ time: TimeText) -> Failure {
        Failure(
            .partly, [state(time)] + lies,
            hint: "trustees that are away have to come back first; quloud vault request \(vault) tells how far it is")
    }
}

extension OpenedVaultReport {
    package func text(_ time: TimeText) -> String {
        (restore?.openedText(time) ?? "") + "\n" + "from \(SafeText.line(offer.owner)): compare by phone who that is: "
            + offer.ownerWords.joined(separator: " ") + retention(time)
    }

    private func retention(_ time: TimeText) -> String {
        guard let keptUntil else { return "" }
        let promise =
            keptUntil > time.now
            ? "holders keep this data until \(time.date(keptUntil)) at least"
            : "the leases on this data ended on \(time.date(keptUntil)), so holders may delete it"
        return "\n\(promise); a holder can keep it longer: quloud holdings extend"
    }
}
