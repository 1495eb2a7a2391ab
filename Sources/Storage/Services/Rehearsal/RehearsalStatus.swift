import QuloudCore

/// What rehearsals have shown about a recovery from one own store, or from all holders together.
package struct RehearsalStatus: Codable, Sendable, Equatable {
    package enum State: String, Codable, Sendable, CaseIterable { case untried, passed, expired, failed, unfinished }

    /// Stands for the holders where a store's name would.
    package static let holders = "@holders"

    /// The name of an own store, or "@holders".
    package var destination: String
    /// "passed"; "expired" if that was too long ago; "failed"; "unfinished" if it could not run; or "untried".
    package var state: State
    /// When a rehearsal last passed with the current recovery phrase; nil if none has.
    package var passedAt: Int64?
    /// The form of that rehearsal: "full" or "light".
    package var form: RehearsalForm?
    /// Why it failed, or could not run.
    package var problem: String?
    /// When that was.
    package var problemAt: Int64?
    /// When the next one is due; nil if automatic drills are disabled.
    package var dueAt: Int64?
    package var isRunning = false

    package init(destination: String, state: State) { (self.destination, self.state) = (destination, state) }

    /// "store usb", "the holders"
    package static func title(of destination: String) -> String {
        destination == holders ? "the holders" : "store \(destination)"
    }
}
