import QuloudCore
import QuloudServices

extension [CustodyEntryReport] {
    /// A line for each.
    package func text(_ time: TimeText) -> String {
        guard !isEmpty else { return "the custody log says nothing of it yet\n" }
        let width = compactMap(\.number).map { HumanText.number(Int(clamping: $0)).count }.max() ?? 0
        return map { entry in
            let number = entry.number.map { HumanText.number(Int(clamping: $0)) } ?? ""
            let gap = String(repeating: " ", count: Swift.max(0, width - number.count))
            let waits = entry.number == nil ? " (comes into the log with the next backup)" : ""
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
            version == 1 ? "vault \(about) was made" : "vault \(about) got its keys number \(version ?? 0)"
        case .rootChanged: "the recovery words were replaced"
        case .snapshotMade: "\(shot) was made: \(size)"
        case .snapshotResealed: "\(shot) was sealed with new keys"
        case .snapshotForgotten: "\(shot) was forgotten"
        case .snapshotReturned: "\(shot) was brought back"
        case .snapshotRestored: "files of \(shot) were restored: \(size)\(losses)"
        case .drillDone: "a drill\(about.isEmpty ? "" : " of \(about)") restored \(size)\(losses)"
        case .memberAdmitted: "\(about) joined the broker of this node"
        case .memberChanged: "a friend is called \(about) now, or may do other things"
        case .memberExpelled: "\(about) may not use the broker of this node any more"
        case .grantChanged:
            bytes.map { "\(about) may fill \(HumanText.bytes(Int(clamping: $0))) here" }
                ?? "\(about) may fill as much here as everybody"
        case .auditCardGiven: "an audit card was written: whoever has it may ask holders for proofs"
        case .pointerMoved: "pointer \(about) moved" + (version.map { " to version \($0)" } ?? "")
        case .logBatch: "events \(firstEvent ?? 0) to \(lastEvent ?? 0) of log \(about) were stored"
        case .strayFound:
            "a recovery found events \(firstEvent ?? 0) to \(lastEvent ?? 0) of log \(about) outside the history"
        case .strayAdopted: "log \(about) took in events that a recovery had found"
        case .logTrimmed: "events before \(firstEvent ?? 0) of log \(about) were let go"
        case .shareMade:
            "share \(shortID(about))\(recipient.map { $0.isEmpty ? "" : " for \($0)" } ?? "") was made of snapshot "
                + "\(shortID(snapshot ?? "")): \(size)"
        case .shareEnded: "share \(shortID(about)) was ended"
        case .trustMade:
            version == 0
                ? "nobody holds the key to vault \(about) any more"
                : "friends hold the key to vault \(about) from here on; \(version ?? 0) of them open it"
        case .entitled:
            "\(recipient ?? "somebody") may have the key to vault \(vault ?? ""), as entitlement \(shortID(about))"
        case .entitlementEnded: "entitlement \(shortID(about)) was ended"
        case .deedSigned: "the trustees of vault \(about) got a new deed"
        case .vaultListed: "readers of vault \(about) find its newest state"
        case .keyGiven: "node \(shortID(node ?? "")) gave its part of a key for entitlement \(shortID(about))"
        case .keyVetoed: "the owner said no to a request for a key by entitlement \(shortID(about))"
        case .settingsSaved: "the settings were saved for a recovery"
        case .extended: "a record of a newer version of quloud: \(about)"
        case nil: kind
        }
    }
}

extension CustodyReport {
    package var text: String {
        guard damage.isEmpty else { return "" }
        let size = HumanText.count(Int(clamping: entries), "entry", "entries")
        let log = "the custody log is as it was written: \(size), root \(root)"
        return ([log] + [chain?.text].compactMap(\.self)).joined(separator: "\n")
    }

    package var loss: Failure? {
        guard !damage.isEmpty else { return nil }
        return Failure(
            .loss, damage.prefix(20).map { "the custody log is damaged: \(SafeText.line($0))" },
            hint: "stop this node and run quloud recover: what holders keep brings the log back")
    }
}

extension CustodyReport.Chain {
    fileprivate var text: String {
        let name = SafeText.line(name)
        guard count < of else { return "\(name): all \(HumanText.count(of, "version")) follow one another" }
        let last = first + count - 1
        return "\(name): these are versions \(first) to \(last) of \(HumanText.number(of)), without a gap"
    }
}

extension PointerReport {
    package func text(_ time: TimeText) -> String {
        var facts = Facts()
        facts.add("name", name)
        facts.add("version", "\(version)")
        facts.add("moved", time.date(movedAt))
        facts.add("SHA-256", sha256)
        facts.add("content", content)
        facts.add("entry", "\(entry), \(hash)")
        if let previous { facts.add("before", previous) }
        return facts.text
    }
}
