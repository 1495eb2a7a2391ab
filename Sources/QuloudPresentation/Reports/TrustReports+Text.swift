import QuloudCore
import QuloudServices

extension TrustReport {
    /// What holds now, for whoever changed it.
    package func text(_ time: TimeText) -> String {
        guard needed > 0 else {
            return
                "nobody holds a key to vault \(SafeText.line(vault)) any more; what is backed up from now on has new keys"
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

    /// Former trustees.
    private var untold: String {
        let names = former.map { $0.count == 64 ? "node \(shortID($0))" : SafeText.line($0) }.joined(separator: ", ")
        return "\(names) did not answer, \(former.count == 1 ? "is" : "are") told when back,"
    }

    package var shortfall: Failure? {
        let refusing = trustees.filter { $0.refusal != nil }
        guard !refusing.isEmpty else { return nil }
        return Failure(
            .partly, refusing.map { "\($0.title) does not take part: \($0.refusal ?? "")" },
            hint: "name another node: quloud vault trust")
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
            + offer.ownerWords.joined(separator: " ")
    }
}
