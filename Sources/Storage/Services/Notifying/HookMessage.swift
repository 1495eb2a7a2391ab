import QuloudCore

/// What a `[[notify]]` sends: one thing that happened, is still so, or is over.
package struct HookMessage: Codable, Sendable, Equatable {
    /// The same when it is sent again, since nobody knows whether it got through.
    package var id: String
    package var time: Int64
    /// "finding.began", "finding.lasts", "finding.ended", "test", or the name of an event.
    package var event: String
    package var severity: String
    /// The machine.
    package var host: String
    /// A name from the table of findings; nil for what is none.
    package var finding: String?
    /// Which set, holder or friend.
    package var about: String?
    package var text: String
    /// What to do.
    package var hint: String?
    /// When it began.
    package var since: Int64?
    package var fields: [String: EventValue]?

    static let lasts = "finding.lasts"
    static let test = "test"

    package var isTest: Bool { event == Self.test }
    package var isOver: Bool { event == NodeEvent.findingEnded.rawValue }
    package var isReminder: Bool { event == Self.lasts }
    /// Something is wrong.
    package var isBad: Bool { !isOver && !isTest && severity != "info" && severity != "note" }
    package var isLoss: Bool { !isOver && severity == "\(Finding.Severity.loss)" }

    /// Of a finding: what it shares with other messages of the same one.
    var subject: String? { finding.map { "\($0) \(about ?? "")" } }
}

extension HookMessage {
    init(_ word: FindingWatch.Word, id: String, at now: Int64, on host: String) {
        let event =
            switch word.kind {
            case .began: NodeEvent.findingBegan.rawValue
            case .lasts: Self.lasts
            case .ended: NodeEvent.findingEnded.rawValue
            }
        let finding = word.finding
        self.init(
            id: id, time: now, event: event, severity: "\(finding.severity)", host: host,
            finding: finding.name?.rawValue, about: finding.about.isEmpty ? nil : finding.about, text: finding.text,
            hint: finding.hint.isEmpty || word.kind == .ended ? nil : finding.hint, since: word.since)
    }

    init(_ event: JournalEvent, id: String, on host: String) {
        self.init(
            id: id, time: event.time, event: event.event, severity: event.severity.rawValue, host: host,
            text: event.text, fields: event.fields)
    }

    /// To try a `[[notify]]`.
    static func test(at now: Int64, on host: String) -> Self {
        Self(
            id: "test-\(now)", time: now, event: Self.test, severity: "info", host: host,
            text: "test message: notifications are working")
    }
}
