import QuloudCore
import QuloudJobs
import QuloudSharing
import QuloudSystem

extension JobError: DetailedError {
    /// What an error in JSON has besides its message.
    package var fields: [JSONValue.Field] {
        [
            .init("name", .string(name.rawValue)), .init("expected", expected.map(JSONValue.string) ?? .null),
            .init("found", found.map(JSONValue.string) ?? .null),
        ]
    }
}

private func tpmText(isVerified: Bool) -> String {
    isVerified ? "certified by a trusted maker" : "UNVERIFIED: no trusted maker has certified it, so it may be software"
}

extension BootCoverage {
    fileprivate var text: String {
        let numbers = "PCRs " + measured.map(String.init).joined(separator: ", ")
        guard let warning else { return numbers }
        return (measured.isEmpty ? "" : "\(numbers); ") + "WARNING: \(warning)"
    }
}

extension WorkerReport {
    private var facts: String {
        var facts = Facts()
        facts.add("words", words.joined(separator: " "))
        if let isTPMVerified { facts.add("TPM", tpmText(isVerified: isTPMVerified)) }
        facts.add("runtime", runtime)
        for (number, value) in pcrs.sorted(by: { ($0.key.count, $0.key) < ($1.key.count, $1.key) }) {
            facts.add("PCR \(number)", value)
        }
        if let coverage { facts.add("measured", coverage.text) }
        return facts.text
    }

    package var enrolmentText: String {
        "this node is enrolled as a worker\n\(facts)a vault's owner now runs `quloud worker approve "
            + "\(Wording.argument(name))`, and compares the words with you"
    }

    package var approvalText: String {
        let next =
            vaults.isEmpty
            ? "compare the words with those of `quloud worker enrol` there, then run `quloud job allow`"
            : "updated the job policy of \(SafeText.line(vaults.joined(separator: ", ")))"
        return "approved worker \(SafeText.line(name))\n\(facts)\(next)"
    }
}

extension [WorkerReport] {
    package var text: String {
        var table = Table([
            ("worker", .left), ("TPM", .left), ("boot states", .right), ("runtime", .left), ("vaults", .left),
            ("words", .left),
        ])
        for one in self {
            table.add([
                one.name, one.isTPMVerified == true ? "verified" : "unverified", String(one.states),
                shortID(one.runtime),
                one.vaults.joined(separator: ", "), one.words.joined(separator: " "),
            ])
        }
        return table.text
    }
}

extension [TrustReport] {
    /// After a change of job policies.
    package var policyShortfall: Failure? {
        if let refusal = compactMap(\.shortfall).first { return refusal }
        let open = filter { !$0.isSettled || $0.trustShortfall != nil }.map(\.vault)
        guard !open.isEmpty else { return nil }
        return Failure(
            .partly,
            "too few trustees of \(open.joined(separator: ", ")) confirmed the new policy, so the previous one may still apply",
            hint: "bring them online; the running node retries every ten minutes")
    }
}

extension RevocationReport {
    package var text: String {
        let vaults = SafeText.line(trusts.map(\.vault).joined(separator: ", "))
        return "revoked worker \(SafeText.line(name))"
            + (trusts.isEmpty ? "" : "; later backups into \(vaults) use keys that it never had")
    }
}

extension JobPolicyReport {
    package var text: String {
        let (name, keys) = (
            SafeText.line(vault), hasNewKeys ? "\na worker was removed, so later backups use new keys" : ""
        )
        guard !workers.isEmpty else { return "vault \(name) allows no jobs" + keys }
        var facts = Facts()
        facts.add("workers", SafeText.line(workers.joined(separator: ", ")))
        facts.add("model", model)
        facts.add(
            "prompt",
            "\(HumanText.count(parameters.passages, "passage")), an answer of up to \(HumanText.count(parameters.answerTokens, "token")), "
                + "\(HumanText.number(parameters.contextTokens)) in all")
        facts.add(
            "limits", "\(HumanText.duration(.seconds(parameters.seconds))), \(HumanText.bytes(parameters.memoryBytes))")
        return "vault \(name) allows jobs\n\(facts.text)to let somebody ask without getting the key, run "
            + "`quloud vault entitle \(Wording.argument(name)) CARD --jobs-only`" + keys
    }
}

extension ProvenJob {
    private var coverageLine: String { coverage.warning.map { "\n" + $0 } ?? "" }

    private var standingText: String {
        switch workerStanding {
        case .approved: "the worker is still approved in that state"
        case .superseded: "the worker's TPM, boot state or runtime of that time is no longer approved"
        case .revoked: "you have REVOKED this worker; a compromised worker can sign false records, with any date"
        case nil: "not checked; only the owner's node knows whether the worker was revoked since"
        }
    }

    /// What a requester is told beside the answer.
    package var summary: String {
        "verified: worker \(SafeText.line(worker)) answered after an attested boot, under the policy of \(SafeText.line(owner)) "
            + "(\(ownerWords.joined(separator: " ")))"
            + (isTPMVerified ? "" : "\nits TPM is \(tpmText(isVerified: false))")
            + coverageLine
            + (skippedFiles > 0 ? "\n\(HumanText.count(skippedFiles, "file")) in the vault could not be searched" : "")
    }

    package func text(_ time: TimeText) -> String {
        var facts = Facts()
        facts.add("job", shortID(job))
        facts.add("vault", "\(SafeText.line(vault)) of \(SafeText.line(owner)) (\(ownerWords.joined(separator: " ")))")
        facts.add("asked by", SafeText.line(requester))
        facts.add(
            "worker", "\(SafeText.line(worker)), on \(time.date(finishedAt)), in a boot state that was approved then")
        facts.add("today", standingText)
        facts.add("measured", coverage.text)
        facts.add("TPM", tpmText(isVerified: isTPMVerified))
        facts.add(
            "trustees",
            "\(HumanText.number(grants)) released the key; \(HumanText.number(witnesses)) cosigned the policy's checkpoint"
        )
        facts.add("model", model)
        facts.add("runtime", runtime)
        facts.add(
            "searched",
            HumanText.count(snapshots.count, "snapshot")
                + (skippedFiles > 0 ? ", except \(HumanText.count(skippedFiles, "file"))" : ""))
        if isRerun { facts.add("rerun", "gives the same answer on this machine") }
        facts.add("question", question.map(SafeText.line) ?? "(hidden)")
        let said = answer.map { "\n" + SafeText.lines($0, indent: "  ") } ?? ""
        facts.add("answer", answer == nil ? "(hidden)" : "")
        var verdict = doubt == nil ? "the proof is valid\n" : "the proof holds, but it is not witnessed\n"
        if workerStanding == .revoked { verdict = "the proof holds, but its worker has been revoked\n" }
        return verdict + facts.text + String(said.dropFirst())
    }
}

extension JobAccessReport {
    package var text: String {
        let state =
            obstacle.map { SafeText.line($0.detail) }
            ?? "run `quloud job run \(Wording.argument(vault)) QUESTION`"
        return "vault \(SafeText.line(vault)) of \(SafeText.line(owner)), for jobs only: \(state)\n"
            + "  compare the owner's verification words by phone: \(ownerWords.joined(separator: " "))"
    }
}

extension [JobReport] {
    /// - Parameter namesFiles: adds the files that the passages came from.
    package func text(_ time: TimeText, namesFiles: Bool) -> String {
        var table = Table(
            [
                ("job", .left), ("released", .left), ("vault", .left), ("by", .left), ("worker", .left),
                ("result", .left),
            ]
                + (namesFiles ? [("files", .left)] : []))
        for one in self {
            let result = one.error?.rawValue ?? (one.state == "done" ? "answered" : "not reported")
            table.add([
                shortID(one.job), time.date(one.at), one.vault, one.requester, one.worker, result,
                Set(one.files).sorted().joined(separator: ", "),
            ])
        }
        return table.text
    }
}

extension [JobReleaseReport] {
    package func text(_ time: TimeText) -> String {
        var table = Table([
            ("disclosed", .left), ("to worker", .left), ("for", .left), ("vault", .left), ("by trustee", .left),
            ("job", .left), ("evidence", .left),
        ])
        for one in self {
            table.add([
                time.date(one.at), one.worker, one.person, one.vault, one.trusteeName ?? "node \(shortID(one.trustee))",
                shortID(one.job),
                shortID(one.evidence),
            ])
        }
        return table.text
    }
}
