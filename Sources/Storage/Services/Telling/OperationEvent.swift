import QuloudCore

/// What is told while an operation runs.
package enum OperationEvent: Codable, Sendable, Equatable {
    case progress(ProgressReport)
    case note(NoteReport)
    /// Part of a listing.
    case entries([EntryReport])
}

/// How far a long piece of work is. Counters that mean nothing for it are zero.
package struct ProgressReport: Codable, Sendable, Equatable {
    package enum Phase: String, Codable, Sendable { case backup, restore, audit, heal }
    package var phase: Phase
    /// The files, copies or chunks done so far, depending on the phase.
    package var items = 0
    /// The total number of items, if known.
    package var totalItems = 0
    /// Bytes done so far. In a backup, they count once they are on the required holders, or on all available ones.
    package var bytes: Int64 = 0
    package var totalBytes: Int64 = 0
    /// The totals are final.
    package var isCounted = false
    /// Receipts received so far.
    package var replicasConfirmed = 0
    /// Receipts expected so far.
    package var replicasWanted = 0
    package var problems = 0

    package init(phase: Phase) { self.phase = phase }
}

package struct NoteReport: Codable, Sendable, Equatable {
    package var isWarning: Bool
    /// Worth telling to everybody who did not ask for quiet.
    package var isNews = false
    /// A path, node or chunk; empty when the note is about the whole.
    package var subject: String
    package var text: String
    /// nil for what only this operation tells.
    package var event: NodeEvent?

    package init(isWarning: Bool, isNews: Bool = false, subject: String = "", text: String) {
        self.isNews = isNews
        self.isWarning = isWarning
        self.subject = subject
        self.text = text
    }
}

extension OperationEvent {
    package init(_ note: Note) {
        var report = NoteReport(isWarning: note.isWarning, subject: note.subject, text: note.text)
        report.event = note.event
        self = .note(report)
    }

    /// Hands on what the core tells.
    package static func observer(_ emit: @escaping Emit) -> Observer { { emit(OperationEvent($0)) } }

    init(_ activity: Activity) {
        switch activity {
        case .backup(let backup):
            var report = ProgressReport(phase: .backup)
            report.items = backup.files
            report.bytes = backup.securedBytes + backup.sendingBytes
            report.totalBytes = backup.totalBytes
            report.isCounted = backup.isCounted
            report.replicasConfirmed = backup.replicasConfirmed
            report.replicasWanted = backup.replicasWanted
            report.problems = backup.problems
            self = .progress(report)
        case .restore(let restore):
            var report = ProgressReport(phase: .restore)
            report.items = restore.files
            report.totalItems = restore.totalFiles
            report.bytes = restore.bytes + restore.arrivingBytes
            report.totalBytes = restore.totalBytes
            report.isCounted = restore.isCounted
            report.problems = restore.problems
            self = .progress(report)
        case .audit(let audit):
            var report = ProgressReport(phase: .audit)
            report.items = audit.answered
            report.totalItems = audit.total
            report.isCounted = true
            report.bytes = audit.bytes
            self = .progress(report)
        case .heal(let heal):
            var report = ProgressReport(phase: .heal)
            report.items = heal.chunks
            report.bytes = heal.transferredBytes
            report.replicasConfirmed = heal.replicasPlaced
            self = .progress(report)
        case .note(let note): self.init(note)
        }
    }
}

/// Takes what is to be told while an operation runs.
package typealias Emit = @Sendable (OperationEvent) -> Void
