import QuloudCore

/// An operation that the daemon is working on.
package struct RunningOperation: Codable, Sendable, Equatable {
    package enum Origin: String, Codable, Sendable { case command, page, schedule }

    /// Unique since the daemon started.
    package var id = 0
    /// Such as "backup" or "restore".
    package var name: String
    /// The backup set; empty if there is none.
    package var subject: String
    package var origin: Origin
    package var startedAt: Int64 = 0
    /// It can be stopped and taken up again without harm.
    package var canPause: Bool
    package var isPaused = false

    package init(_ name: String, of subject: String = "", from origin: Origin, canPause: Bool) {
        self.name = name
        self.subject = subject
        self.origin = origin
        self.canPause = canPause
    }

    /// For operations that can take long, and whose name is not the manual's word.
    private static let nouns = [
        "heal": "repair", "recover": "recovery", "rotate": "key rotation", "compare": "comparison",
        "filtered-restore": "restore", "overwrite": "restore", "undoable-restore": "restore",
        "restore-changes": "restore preview",
        "find": "search", "ask-vault": "search", "index-vault": "indexing", "read": "download",
        "list": "listing", "folder": "listing", "look": "listing", "contents": "listing",
        "import-snapshot": "import", "verify-custody": "custody check", "run-job": "job", "rerun-job": "job",
        "put-object": "object upload", "put-database": "database upload", "put-table": "table upload",
        "query-table": "table query", "await-guest": "wait for a new member",
        "logQuery": "log query", "logProve": "log proof", "logTrim": "log trim", "logSend": "log upload",
        "logAppend": "log append", "logVerify": "log check", "notifyTest": "test notification",
    ]

    /// "backup of photos"
    package var title: String {
        let shown = Self.nouns[name] ?? String(name.map { $0 == "-" ? " " : $0 })
        return subject.isEmpty ? shown : "\(shown) of \(subject)"
    }

    /// What to say once it has been cancelled.
    package var cancellationText: String {
        let kept = "; its uploads are kept for the next backup, unless you run `quloud prune --unfinished`"
        return "cancelled the \(title)" + (name == "backup" ? kept : "")
    }
}

extension Failure {
    package static let cancelled = Failure(
        .interrupted, "the operation was cancelled", hint: "run it again to continue; the work done so far is kept")
}
