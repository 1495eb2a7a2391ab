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

    /// "backup of photos"
    package var title: String {
        let shown = name == "heal" ? "repair" : name
        return subject.isEmpty ? shown : "\(shown) of \(subject)"
    }
}

extension Failure {
    package static let cancelled = Failure(
        .interrupted, "the operation was cancelled", hint: "run it again to continue; the work done so far is kept")
}
