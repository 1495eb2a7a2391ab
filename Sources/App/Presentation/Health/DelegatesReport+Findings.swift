import QuloudCore
import QuloudServices

extension DelegatesReport {
    func findings(_ time: TimeText) -> [Finding] {
        if let problem {
            return [
                Finding(
                    .attention, .delegateBehind, "delegated repair does not work: \(SafeText.line(problem))",
                    hint: "run `quloud delegate` for details")
            ]
        }
        return given.flatMap { $0.findings(time) } + held.compactMap(\.finding)
    }

    /// For `quloud doctor`, which also lists what is in order.
    package func diagnosis(_ time: TimeText) -> [Finding] {
        let given = given.filter { $0.state == .active && $0.isCurrent }.map {
            "repair token given to \(SafeText.line($0.name)): \($0.summary(time))"
        }
        let held = held.filter { $0.state == .active }.map {
            "repair token held for \(SafeText.line($0.name)): \($0.summary(time))"
        }
        return (given + held).map { Finding(.good, Finding.Name.delegateBehind.subject, $0) }
    }
}

extension GivenTokenReport {
    private static let day: Int64 = 86_400_000

    fileprivate func findings(_ time: TimeText) -> [Finding] {
        if let revokedAt {
            guard let open = revocationShortfall else { return [] }
            // A holder that is gone for good never confirms.
            let severity: Finding.Severity = time.now - revokedAt < 7 * Self.day ? .attention : .note
            return [Finding(severity, .revocationOpen, of: node, open.message, hint: open.hint ?? "")]
        }
        let shown = SafeText.line(name)
        let argument = Wording.argument(shown)
        let addition =
            rebuildsPieces ? "`quloud delegate add \(argument) --rebuild-pieces`" : "`quloud delegate add \(argument)`"
        let renewal =
            "run \(addition) to replace it, or `quloud delegate revoke \(argument)`"
        var findings: [Finding] = []
        if expiresAt - time.now < min(14 * Self.day, (expiresAt - issuedAt) / 4) {
            let text =
                "the repair token of \(shown) \(state == .expired ? "expired" : "expires") on \(time.date(expiresAt))"
            findings.append(Finding(.attention, .repairTokenEnds, of: node, text, hint: renewal))
        }
        guard state == .active else { return findings }
        if hasLeft {
            findings.append(
                Finding(
                    .attention, .delegateBehind, of: node,
                    "delegate \(shown) is no longer a member, and repairs nothing",
                    hint: "run `quloud delegate revoke \(shortID(node))`, then `quloud delegate add NAME`"))
        } else if isFromEarlierMachine {
            let text = "the repair token of \(shown) dates from before the recovery, and does not cover this machine"
            findings.append(Finding(.attention, .delegateBehind, of: node, text, hint: renewal))
        } else if problem != nil || !isCurrent {
            let isLasting = problem != nil && (listedAt.map { !time.isWithin(.milliseconds(3 * Self.day), $0) } ?? true)
            let text =
                problem.map { "cannot update the list of delegate \(shown): \(SafeText.line($0))" }
                ?? "delegate \(shown) does not know of the newest changes yet"
            findings.append(
                Finding(
                    isLasting ? .attention : .note, .delegateBehind, of: node, text,
                    hint: "keep both daemons running, or choose another member with `quloud delegate add NAME`"))
        }
        if hasOldSettings == true, findings.isEmpty {
            let text =
                "the repair token of \(shown) still has your earlier lease, deletion lock, audit settings or label"
            findings.append(Finding(.note, .delegateBehind, of: node, text, hint: renewal))
        }
        if !limits.isEmpty {
            findings.append(Finding(.note, .delegateLimited, of: node, limits.joined(separator: "; ")))
        }
        return findings
    }
}

extension HeldTokenReport {
    fileprivate var finding: Finding? {
        if state == .active, isListRefused == true {
            return Finding(
                .attention, .delegateStuck, of: node,
                "this node has no room for the list of \(SafeText.line(name))'s chunks, so it cannot repair them all",
                hint: "raise the quota with `quloud quota`, or run `quloud delegate decline \(Wording.argument(name))`")
        }
        guard state == .active, isOwnerAway else { return nil }
        var problems = refusals.map { "\(SafeText.line($0.holder)) refuses (\($0.reason))" }
        if unrepaired > 0 { problems.insert("\(HumanText.count(unrepaired, "chunk")) cannot be repaired", at: 0) }
        if unchecked > 0 { problems.append("\(Wording.count(unchecked, "replica")) could not be checked") }
        guard !problems.isEmpty else { return nil }
        return Finding(
            unrepaired > 0 ? .attention : .note, .delegateStuck, of: node,
            "repair for \(SafeText.line(name)) is incomplete: " + problems.joined(separator: "; "),
            hint:
                "check the holders, add one, or raise the owner's quota; erasure-coded pieces need a token with --rebuild-pieces"
        )
    }
}
