import QuloudCore

/// What a `[[notify]]` wants to be told, and how soon.
package struct TellRule: Sendable, Equatable {
    /// Findings of these severities, findings of these names, and events of these names.
    package var severities: Set<Finding.Severity> = []
    package var findings: Set<Finding.Name> = []
    package var events: Set<NodeEvent> = []
    /// Also when what was told is over.
    package var tellsEnds = true
    /// How long something has to last, or to be over, before a word is said of it. A loss is told at once.
    package var after: Duration = .seconds(300)
    /// When what lasts is told again; each time after twice as long, up to eight times. Zero: never.
    package var remind: Duration = .seconds(86_400)

    package init() {}

    /// - Parameter words: "loss", "attention", "note", "recovered", names of findings and names of events.
    /// - Returns: nil when one of them is none.
    package init?(on words: [String], after: Duration, remind: Duration) {
        tellsEnds = false
        for word in words {
            if word == Self.recovered {
                tellsEnds = true
            } else if let severity = Finding.Severity.allCases.first(where: { "\($0)" == word && $0 != .good }) {
                severities.insert(severity)
            } else if let finding = Finding.Name(rawValue: word) {
                findings.insert(finding)
            } else if let event = NodeEvent(rawValue: word), event.meaning.isKept {
                events.insert(event)
            } else {
                return nil
            }
        }
        (self.after, self.remind) = (after, remind)
    }

    package static let recovered = "recovered"
    package static let usual = ["attention", "loss", recovered, Finding.Name.roomWaits.rawValue]

    /// All words that it takes.
    package static let words =
        Finding.Severity.allCases.filter { $0 != .good }.map { "\($0)" } + [recovered]
        + Finding.Name.allCases.map(\.rawValue) + NodeEvent.allCases.filter(\.meaning.isKept).map(\.rawValue)

    func wants(_ finding: Finding) -> Bool {
        severities.contains(finding.severity) || finding.name.map(findings.contains) ?? false
    }
}
