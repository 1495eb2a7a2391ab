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
                ? "vault \(name) no longer has trustees"
                : "\(nodeList(former)) did not answer and may still hold the old key to vault \(name)"
            return state + "; later backups will use new keys"
        }
        let all = HumanText.count(trustees.count, "trustee")
        var lines = ["vault \(SafeText.line(vault)): \(needed) of \(all) needed to open it"]
        lines += trustees.map { "  \($0.line)" }
        if needed == 1 { lines.append("any one trustee can read the vault alone: choose only members who may see it") }
        let noReaders = "no readers are entitled to the key yet; run `quloud vault entitle` to add one"
        lines += readers.isEmpty ? [noReaders] : readers.map { $0.line(time) }
        if let cardWords {
            lines.append("compare the new reader's verification words by phone: \(cardWords.joined(separator: " "))")
        }
        if !isSettled {
            lines.append(
                "offline trustees may still follow the previous policy; the running node updates them when they return"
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
            ? "vetoed: the trustees have dropped the request"
            : "veto recorded, but too few trustees confirmed it: the key may have been disclosed, or may still be"
    }

    package var vetoShortfall: Failure? {
        if let disclosure {
            return Failure(
                .partly, "a veto cannot take back a key that was already disclosed",
                hint: "to protect future backups with a new key, run "
                    + "`quloud vault entitle \(Wording.argument(vault)) --end \(shortID(disclosure.id))`")
        }
        let unsettled = Failure(
            .partly, "some trustees did not answer", hint: "bring them online, then run `quloud requests`")
        return shortfall ?? (isSettled ? nil : unsettled)
    }

    /// After `vault trust`: also fails if the trustees that have confirmed could not open the vault.
    package var trustShortfall: Failure? {
        let confirmed = trustees.count(where: \.isInformed)
        guard shortfall == nil, confirmed < needed else { return shortfall }
        return Failure(
            .partly, "readers cannot obtain the key yet: \(confirmed) of \(needed) required trustees confirmed",
            hint: "check that the trustees are online and are holders; the running node retries every ten minutes")
    }

    package var shortfall: Failure? {
        let refusing = trustees.filter { $0.refusal != nil }
        guard !refusing.isEmpty else { return nil }
        return Failure(
            .partly, refusing.map { "\($0.title) refused to be a trustee: \($0.refusal ?? "")" },
            hint: "run `quloud vault trust` again with a different member")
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
        title + (isInformed ? "" : refusal == nil ? " (offline; will be updated later)" : " (refused)")
    }
}

extension EntitlementReport {
    package func line(_ time: TimeText) -> String {
        let wait =
            delaySeconds > 0 ? ", \(HumanText.duration(Duration(reported: delaySeconds))) after requesting the key" : ""
        let end = until.map { " until \(time.date($0 - 1))" } ?? ""
        let start = from > time.now + 60_000 ? " from \(time.date(from))" : ""
        return
            "\(shortID(id))  \(SafeText.line(person)) may \(isJobsOnly == true ? "run jobs on" : "read") it\(start)\(end)\(wait)"
            + (isTransferable ? ", and may transfer this right" : "")
    }
}

extension [KeyRequestReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([("request", .left), ("requested", .left), ("by", .left), ("vault", .left), ("key", .left)])
        for request in self {
            let state =
                request.given > 0
                ? (request.isOpen ? "partly disclosed" : "disclosed")
                : request.readyAt.map { $0 > time.now ? "from \(time.date($0))" : "ready" } ?? "too few trustees asked"
            table.add([shortID(request.id), time.date(request.askedAt), request.person, request.vault, state])
        }
        return table.text
    }
}

extension [KeyReleaseReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([("disclosed", .left), ("to", .left), ("vault", .left), ("by trustee", .left)])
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
            + "  compare the owner's verification words by phone: \(ownerWords.joined(separator: " "))"
    }

    private func state(_ time: TimeText) -> String {
        if isEarly { return "your access starts on \(time.date(from))" }
        if isOver, let until { return "your access ended \(time.relative(until))" }
        if !isAsked {
            return "the key has not been requested yet; run `quloud vault request \(Wording.argument(vault))`"
        }
        guard let readyAt else { return "\(ready) of \(needed) required trustees online and ready" }
        guard readyAt > time.now else {
            return "the key is available; run `quloud vault open \(Wording.argument(vault)) --to DIR`"
        }
        return "the key will be available \(time.relative(readyAt)), unless the owner vetoes the request"
    }

    private var lies: [String] {
        wrong.isEmpty ? [] : ["\(wrong.map(SafeText.line).joined(separator: ", ")) returned an invalid part of the key"]
    }

    /// Why the vault could not be opened.
    package func shortfall(_ time: TimeText) -> Failure {
        Failure(
            .partly, [state(time)] + lies,
            hint:
                "wait for any offline trustees to return; `quloud vault request \(Wording.argument(vault))` shows the progress"
        )
    }
}

extension OpenedVaultReport {
    package func text(_ time: TimeText) -> String {
        let (files, words) = (restore?.openedText(time) ?? "", offer.ownerWords.joined(separator: " "))
        return "\(files)\nfrom \(SafeText.line(offer.owner)); compare the owner's verification words by phone: "
            + words + retention(time)
    }

    private func retention(_ time: TimeText) -> String {
        guard let keptUntil else { return "" }
        let promise =
            keptUntil > time.now
            ? "holders will keep this data until at least \(time.date(keptUntil))"
            : "the leases on this data ended on \(time.date(keptUntil)), so holders may delete it"
        return "\n\(promise); to keep it longer, ask them to run `quloud holdings extend`"
    }
}
