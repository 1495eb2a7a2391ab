import QuloudServices
import QuloudSystem

extension NoteReport {
    /// "warning: SUBJECT: TEXT"
    package var line: String {
        let words = subject.isEmpty ? text : "\(subject): \(text)"
        return (isWarning ? "warning: " : "note: ") + SafeText.line(words)
    }

    /// The same as an object that tells itself apart from results and errors.
    package var json: String {
        let fields: JSONValue = [
            "event": "note", "warning": .bool(isWarning), "subject": .string(subject), "text": .string(text),
        ]
        return fields.text
    }
}
