import QuloudCore
import QuloudServices

extension DelegatesReport {
    package func text(_ time: TimeText) -> String {
        if let problem { return "cannot list the repair tokens: \(SafeText.line(problem))\n" }
        guard !given.isEmpty || !held.isEmpty else {
            return "no repair tokens; give one with `quloud delegate add NAME`\n"
        }
        var facts = Facts()
        for one in given { facts.add("delegate", "\(SafeText.line(one.name)): \(one.summary(time))") }
        for one in held { facts.add("delegate for", "\(SafeText.line(one.name)): \(one.summary(time))") }
        return facts.text
    }
}

extension RepairTokenState {
    fileprivate func text(expiring end: Int64, _ time: TimeText) -> String {
        switch self {
        case .active: "valid until \(time.date(end))"
        case .expired: "expired on \(time.date(end))"
        case .revoked, .declined: rawValue
        }
    }
}

extension GivenTokenReport {
    func summary(_ time: TimeText) -> String {
        if state == .active, hasLeft { return "no longer a member" }
        var parts = [state.text(expiring: expiresAt, time)]
        if state == .active {
            parts.append(isCurrent ? "covers \(covered)" : "its list is not up to date")
            if rebuildsPieces { parts.append("may rebuild pieces") }
            if pieces > 0 { parts.append("cannot repair \(HumanText.count(pieces, "piece"))") }
        }
        if state == .revoked, !unconfirmed.isEmpty { parts.append("not confirmed by \(Self.list(unconfirmed))") }
        return parts.joined(separator: ", ")
    }

    private var covered: String { HumanText.count(chunks, "chunk") + (rebuildsPieces ? " and pieces" : "") }

    /// What the delegate cannot do for this owner.
    var limits: [String] {
        let ofPieces =
            "\(HumanText.count(pieces, "erasure-coded piece")) can be audited and renewed by a delegate, but not repaired"
            + (rebuildsPieces
                ? " until this node can read their chunks, from your files or their holders"
                : olderHolders.contains(name)
                    ? " by one that runs an older release"
                    : " without `quloud delegate add \(Wording.argument(SafeText.line(name))) --rebuild-pieces`")
        let ofHolders =
            "a delegate cannot audit, renew or copy at holders that run an older release: \(Self.list(olderHolders))"
        return (pieces > 0 ? [ofPieces] : []) + (olderHolders.isEmpty ? [] : [ofHolders])
    }

    package func additionText(_ time: TimeText) -> String {
        var lines = [
            "\(SafeText.line(name)) may repair your backups while this machine is off, until \(time.date(expiresAt))"
        ]
        if listedAt != nil { lines.append("the token covers \(covered), and later backups") }
        if rebuildsPieces {
            lines.append(
                "it may rebuild erasure-coded pieces; with the help of enough holders, it could also make lost pieces pass your audits"
            )
            lines.append("it needs a spare holder for that: with 8 pieces, a ninth")
        }
        return (lines + limits).map { $0 + "\n" }.joined()
    }

    package var additionShortfall: Failure? {
        problem.map {
            Failure(
                .partly, "\(name) does not have the whole list of chunks yet: \($0)",
                hint: "keep the daemon running until `quloud delegate` shows how many chunks the token covers")
        }
    }

    package var revocationText: String {
        var lines = ["revoked the repair token of \(SafeText.line(name))"]
        if !confirmed.isEmpty { lines.append("confirmed by \(Self.list(confirmed))") }
        if !otherMembers.isEmpty {
            lines.append("no response from members that have never been seen as holders: \(Self.list(otherMembers))")
        }
        if !olderHolders.isEmpty {
            lines.append("holders that run an older release accept no token: \(Self.list(olderHolders))")
        }
        return lines.map { $0 + "\n" }.joined()
    }

    package var revocationShortfall: Failure? {
        guard !unconfirmed.isEmpty else { return nil }
        return Failure(
            .partly, "the revoked repair token of \(SafeText.line(name)) may still work at \(Self.list(unconfirmed))",
            hint: "keep the daemon running: it tries again until every holder has confirmed, or the token expires")
    }

    private static func list(_ names: [String]) -> String { SafeText.line(names.joined(separator: ", ")) }
}

extension HeldTokenReport {
    func summary(_ time: TimeText) -> String {
        var parts = [state.text(expiring: expiresAt, time)]
        if state == .active {
            parts += [HumanText.count(chunks, "chunk"), "owner seen \(time.ago(ownerSeenAt))"]
            if isOwnerAway, unchecked > 0 {
                parts.append("\(HumanText.count(unchecked, "replica")) not checked")
            }
        }
        if restored > 0 { parts.append("\(HumanText.count(restored, "replica")) restored") }
        return parts.joined(separator: ", ")
    }
}
