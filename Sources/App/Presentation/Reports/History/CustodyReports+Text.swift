import QuloudCore
import QuloudServices

extension [CustodyEntryReport] {
    /// A line for each.
    package func text(_ time: TimeText) -> String {
        guard !isEmpty else { return "no matching entries in the custody log\n" }
        let width = compactMap(\.number).map { HumanText.number(Int(clamping: $0)).count }.max() ?? 0
        return map { entry in
            let number = entry.number.map { HumanText.number(Int(clamping: $0)) } ?? ""
            let gap = String(repeating: " ", count: Swift.max(0, width - number.count))
            let waits = entry.number == nil ? " (pending: written by the next backup)" : ""
            return "\(gap)\(number)  \(time.date(entry.at))  \(SafeText.line(entry.sentence))\(waits)\n"
        }.joined()
    }
}

extension CustodyEntryReport {
    private var size: String {
        HumanText.count(Int(clamping: files ?? 0), "file") + ", " + HumanText.bytes(Int(clamping: bytes ?? 0))
    }
    private var losses: String { failed.map { $0 > 0 ? "; \(HumanText.number(Int(clamping: $0))) failed" : "" } ?? "" }
    private var shot: String { "snapshot \(shortID(snapshot ?? ""))" + (about.isEmpty ? "" : " of \(about)") }

    fileprivate var sentence: String {
        switch CustodyKind.allCases.first(where: { $0.name == kind }) {
        case .epochBegun:
            version == 1 ? "vault \(about) was created" : "vault \(about) got new keys (epoch \(version ?? 0))"
        case .rootChanged: "the recovery phrase was replaced"
        case .snapshotMade: "\(shot) was created: \(size)"
        case .snapshotResealed: "\(shot) was re-encrypted with new keys, or rewritten"
        case .snapshotForgotten: "\(shot) was forgotten"
        case .snapshotReturned: "\(shot) was undeleted"
        case .snapshotRestored: "files from \(shot) were restored: \(size)\(losses)"
        case .drillDone: "a drill\(about.isEmpty ? "" : " of \(about)") restored \(size)\(losses)"
        case .memberAdmitted: "\(about) joined the network"
        case .memberChanged: "the name or permissions of member \(about) changed"
        case .memberExpelled: "\(about) was removed from the network"
        case .grantChanged:
            bytes.map { "the quota of \(about) was set to \(HumanText.bytes(Int(clamping: $0)))" }
                ?? "the quota of \(about) was reset to the default"
        case .auditCardGiven: "an audit token was written; it lets another node audit this node's replicas"
        case .pointerMoved: "pointer \(about) moved" + (version.map { " to version \($0)" } ?? "")
        case .logBatch: "events \(firstEvent ?? 0) to \(lastEvent ?? 0) of log \(about) were stored"
        case .strayFound:
            "a recovery found events \(firstEvent ?? 0) to \(lastEvent ?? 0) of log \(about) outside the history"
        case .strayAdopted: "log \(about) adopted events that a recovery had found"
        case .logTrimmed: "events before \(firstEvent ?? 0) of log \(about) were trimmed"
        case .shareMade:
            "share \(shortID(about))\(recipient.map { $0.isEmpty ? "" : " for \($0)" } ?? "") was created from "
                + "snapshot \(shortID(snapshot ?? "")): \(size)"
        case .shareEnded: "share \(shortID(about)) was ended"
        case .trustMade:
            version == 0
                ? "all trustees of vault \(about) were removed"
                : "the key to vault \(about) was given to trustees, \(version ?? 0) needed to open it"
        case .entitled:
            "\(recipient ?? "a reader") was entitled to \(isJobsOnly == true ? "jobs on" : "the key to") vault \(vault ?? "") "
                + "(entitlement \(shortID(about)))"
        case .entitlementEnded: "entitlement \(shortID(about)) was ended"
        case .deedSigned: "a new key-release policy was signed for vault \(about)"
        case .vaultListed: "the snapshot list of vault \(about) was updated for its readers"
        case .keyGiven: "node \(shortID(node ?? "")) disclosed its part of a key for entitlement \(shortID(about))"
        case .keyVetoed: "the owner vetoed a key request under entitlement \(shortID(about))"
        case .settingsSaved: "the settings were saved for recovery"
        case .extended where about.hasPrefix(ExtensionRecord.jobPolicy):
            "the job policy of vault \(about.dropFirst(ExtensionRecord.jobPolicy.count)) was set"
        case .extended where about.hasPrefix(ExtensionRecord.worker):
            "the approval of worker \(shortID(String(about.dropFirst(ExtensionRecord.worker.count)))) was given or revoked"
        case .extended where about.hasPrefix(ExtensionRecord.repairToken):
            "repair token \(shortID(String(about.dropFirst(ExtensionRecord.repairToken.count)))) was given or revoked"
        case .extended where about.hasPrefix(ExtensionRecord.expelled):
            "the stranger with the id or seat \(shortID(String(about.dropFirst(ExtensionRecord.expelled.count)))) was expelled or readmitted"
        case .extended where about == ExtensionRecord.network:
            "this machine's role in its network was saved for recovery"
        case .extended where about == ExtensionRecord.sources:
            "the disks, buckets and members that have the backups were listed for recovery"
        case .extended: "an entry from a newer version of quloud: \(about)"
        case nil: kind
        }
    }
}

extension CustodyReport {
    package var text: String {
        guard damage.isEmpty else { return "" }
        let size = HumanText.count(Int(clamping: entries), "entry", "entries")
        let log = "the custody log is intact: \(size), root \(root)"
        return ([log] + [chain?.text].compactMap(\.self)).joined(separator: "\n")
    }

    package var loss: Failure? {
        guard !damage.isEmpty else { return nil }
        return Failure(
            .loss, damage.prefix(20).map { "the custody log is damaged: \(SafeText.line($0))" },
            hint: "stop the daemon and run `quloud recover` to restore the log from your holders")
    }
}

extension CustodyReport.Chain {
    fileprivate var text: String {
        let name = SafeText.line(name)
        guard count < of else { return "\(name): all \(HumanText.count(of, "version")) are in order, without a gap" }
        let last = first + count - 1
        return "\(name): these are versions \(first) to \(last) of \(HumanText.number(of)), without a gap"
    }
}

extension PointerReport {
    package func text(_ time: TimeText) -> String {
        var facts = Facts()
        facts.add("name", name)
        facts.add("version", "\(version)")
        facts.add("updated", time.date(movedAt))
        facts.add("SHA-256", sha256)
        facts.add("content", content)
        facts.add("entry", "\(entry), \(hash)")
        if let previous { facts.add("previous", previous) }
        return facts.text
    }
}
