import QuloudCore
import QuloudServices

extension FailedCheck {
    func finding(_ time: TimeText) -> Finding {
        let of = set.isEmpty ? "" : " of \(SafeText.line(set))"
        let command = "quloud \(check.rawValue)" + (set.isEmpty ? "" : " \(Wording.argument(set))")
        return Finding(
            .attention, check == .audit ? .auditFailed : .drillUnfinished, of: set,
            "the \(check.rawValue)\(of) failed \(time.ago(at)): \(SafeText.line(problem))",
            hint: "remove the cause, then run `\(command)`")
    }
}

extension StoreStatus {
    /// A repair hides the damage, but not its cause.
    func damageFinding(_ time: TimeText) -> Finding? {
        guard let failures = record?.failures, failures > 0, lostAt != nil || unreadFinding == nil else {
            return unreadFinding
        }
        let text =
            "store \(SafeText.line(name)) has lost or damaged \(HumanText.count(failures, "replica or file", "replicas or files")) in the last 30 days"
        let cause =
            switch kind {
            case .disk: "check the disk and its cable, for example with smartctl"
            case .bucket:
                "check the server's disks if it is yours, the bucket's lifecycle rules, and who else has its key"
            case .remote: "check the server's disks if it is yours, and who else has its login"
            }
        guard let lostAt else {
            return Finding(
                .note, .ownStoreDamaged, of: name, "\(text); a full audit has passed since",
                hint: "replace the store if it happens again")
        }
        return Finding(
            .attention, .ownStoreDamaged, of: name, "\(text), last found \(time.ago(lostAt))",
            hint: "\(cause); then run `quloud repair` and `quloud audit --node \(Wording.argument(name))`, "
                + "which ends this alarm if it finds no more damage")
    }

    private var unreadFinding: Finding? {
        guard let suspectChunks, state == .attached, problem == nil else { return nil }
        // An audit is not told why, but the routine reading is, for example that objects are archived.
        let cause = failing?.of(.sample).map { "; reading a sample fails too: \(SafeText.line($0.problem))" }
        let remedy = cause == nil ? "check the disk or the service" : "fix that"
        return Finding(
            .attention, .ownStoreDamaged, of: name,
            "store \(SafeText.line(name)) could not read \(HumanText.count(suspectChunks, "replica")) in an audit"
                + (cause ?? ""),
            hint: "\(remedy); then run `quloud repair`, which writes them again, and "
                + "`quloud audit --node \(Wording.argument(name))`")
    }

    /// For the table of stores; nil until a replica has been audited or lost.
    var recordText: String? {
        guard let record, record.proofs + record.failures > 0 else { return nil }
        return "\(HumanText.count(record.proofs, "replica")) verified and \(HumanText.number(record.failures)) "
            + "lost or damaged in the last 30 days"
    }
}
