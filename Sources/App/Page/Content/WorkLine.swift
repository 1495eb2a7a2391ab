import QuloudPresentation
import QuloudRuntime
import QuloudServices

/// Something that the node works at.
struct WorkLine: Encodable, Sendable, Equatable {
    var title: String
    /// How far it is.
    var text: String
    /// 0 to 1; nil when nobody can tell.
    var share: Double?
    /// What it is part of; nil for a visitor who is not signed in.
    var operation: RunningOperation?
}

extension WorkLine {
    init(_ operation: RunningOperation) {
        let title = operation.title.prefix(1).uppercased() + operation.title.dropFirst()
        self.init(title: title, text: operation.isPaused ? "Paused." : "Running…", operation: operation)
    }

    init(_ work: WorkReport) {
        let of = work.set.isEmpty ? "" : " \(work.set)"
        let title =
            switch work.kind {
            case .backup: "Backing up\(of)"
            case .audit: "Auditing holders"
            case .healing: "Adding missing replicas"
            case .restore: "Restoring\(of)"
            case .drill: "Running a restore drill\(of.isEmpty ? "" : " for\(of)")"
            }
        self.init(title: title, text: work.waitsFor.map { "Waiting for \($0) to finish." } ?? work.progressText)
        let progress = work.progress
        guard progress.isCounted, progress.measure.total > 0 else { return }
        share = min(1, Double(progress.measure.done) / Double(progress.measure.total))
    }
}

extension WorkReport {
    /// "1.20 GiB of 4.00 GiB, 85.1 MiB/s, 33 s left"
    fileprivate var progressText: String {
        let (done, total) = progress.measure
        guard done > 0 || total > 0 else { return "Starting…" }
        let isBytes = progress.phase == .backup || progress.phase == .restore
        func amount(_ number: Int) -> String { isBytes ? HumanText.bytes(number) : HumanText.number(number) }
        var parts = [
            total > 0 ? "\(amount(done)) of \(progress.isCounted ? "" : "at least ")\(amount(total))" : amount(done)
        ]
        if !isBytes { parts[0] += progress.phase == .audit ? " replicas" : " chunks" }
        if isBytes, let perSecond { parts.append(HumanText.rate(perSecond)) }
        if let secondsLeft { parts.append("\(HumanText.duration(Duration(reported: secondsLeft))) left") }
        if progress.problems > 0 { parts.append(HumanText.count(progress.problems, "problem")) }
        return parts.joined(separator: ", ")
    }
}
