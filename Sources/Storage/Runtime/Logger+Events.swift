import QuloudCore
import QuloudSystem

extension Logger {
    /// What is said of an event besides its name, in the order in which it is written.
    package typealias Fields = KeyValuePairs<EventField, JSONValue>

    /// - Parameters:
    ///   - message: a sentence for people.
    ///   - severity: other than such events have.
    package func tell(
        _ event: NodeEvent, _ message: String, _ fields: Fields = [:], as severity: EventMeaning.Severity? = nil
    ) {
        let meaning = event.meaning
        assert(
            fields.allSatisfy { meaning.fields.contains($0.key) },
            "\(event.rawValue) is documented without one of its fields")
        log(
            Entry(
                Level(severity ?? meaning.severity), event.rawValue, message,
                fields.filter { $0.value != .null }.map { JSONValue.Field($0.key.rawValue, $0.value) }))
    }

    /// The same for an event with an error, unless that comes from the task's cancellation.
    package func tell(_ event: NodeEvent, _ message: String, because error: any Error) {
        if !Task.isCancelled { tell(event, message, [.error: .string(Failure(explaining: error).message)]) }
    }

    /// - Parameter work: the event's `work` field, which programs may compare.
    package func tellFailure(of work: String, _ error: any Error, saying message: String? = nil) {
        guard !Task.isCancelled else { return }
        let reason = Failure(explaining: error).message
        tell(.workFailed, message ?? "\(work) failed", [.work: .string(work), .error: .string(reason)])
    }

    /// Takes the core's notes.
    package var noting: @Sendable (Note) -> Void {
        { note in
            let fields =
                note.subject.isEmpty ? [] : [JSONValue.Field(EventField.subject.rawValue, .string(note.subject))]
            self.log(Entry(Level(note.event.severity), note.event.rawValue, note.text, fields))
        }
    }
}

extension Logger.Level {
    fileprivate init(_ severity: EventMeaning.Severity) {
        switch severity {
        case .debug: self = .debug
        case .info: self = .info
        case .warning: self = .warning
        case .error: self = .error
        }
    }
}
