import QuloudCore
import QuloudRuntime
import QuloudServices

extension [OperationReport] {
    package func text(_ time: TimeText) -> String {
        map { report in
            let operation = report.operation
            let origin = operation.origin == .page ? "web UI" : operation.origin.rawValue
            let state = operation.isPaused ? "paused" : report.work?.state ?? "running"
            let title = SafeText.line(operation.title)
            let started = time.ago(operation.startedAt)
            return "\(operation.id)  \(title) (\(origin), started \(started)): \(state)\n"
        }.joined()
    }
}

extension ReloadReport {
    /// What a change did, as the end of a sentence.
    package var text: String {
        var parts = ["configuration reloaded"]
        if let restarted { parts.append("restarted \(Wording.enumeration(restarted.map(\.title)))") }
        if let needsRestart { parts.append("\(Wording.enumeration(needsRestart)) needs a restart of the daemon") }
        return parts.joined(separator: "; ")
    }
}
