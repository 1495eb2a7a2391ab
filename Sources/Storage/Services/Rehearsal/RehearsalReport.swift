import QuloudCore
import QuloudOwner

/// What came of the rehearsal of a recovery from one own store, or from all holders together.
package struct RehearsalReport: Codable, Sendable, Equatable {
    package enum Ending: String, Codable, Sendable, CaseIterable { case passed, failed, unfinished, skipped }

    /// The name of an own store, or "@holders".
    package var destination: String
    /// "passed"; "failed"; "unfinished" if this machine could not run it; "skipped" if the destination is absent or behind.
    package var outcome: Ending = .passed
    /// "full", or "light" if only the newest snapshots and samples were read.
    package var form: RehearsalForm
    /// Why it did not pass.
    package var problem: String?
    /// The catalog head that the recovery ended with. This and the other counts are 0 unless it passed.
    package var headSequence = 0
    package var snapshots = 0
    /// Chunks that were looked for.
    package var chunks = 0
    /// Files of which ranges were restored.
    package var files = 0
    package var bytes: Int64 = 0
    package var seconds: Double

    package init(destination: String, form: RehearsalForm, seconds: Double) {
        (self.destination, self.form, self.seconds) = (destination, form, seconds)
    }

    /// "the full rehearsal of a recovery from store usb passed"
    var title: String {
        let end = outcome == .unfinished ? "could not run" : outcome.rawValue
        return "the \(form.rawValue) rehearsal of a recovery from \(RehearsalStatus.title(of: destination)) \(end)"
    }

    mutating func add(_ result: TrialRecovery.Result) {
        headSequence = Int(clamping: result.head)
        (snapshots, chunks) = (result.snapshots, result.chunks)
        (files, bytes) = (result.files, result.bytes)
    }
}
