import QuloudCore
import QuloudSystem

extension Failure {
    /// `error: …` for each message (or `warning: …`) and `hint: …`, or one JSON object.
    package func text(json: Bool, isWarning: Bool = false, adding more: [JSONValue.Field] = []) -> String {
        guard json else {
            let label = isWarning ? "warning: " : "error: "
            let lines =
                messages.map { label + SafeText.line($0) } + (hint.map { ["hint: " + SafeText.line($0)] } ?? [])
            return lines.joined(separator: "\n") + "\n"
        }
        var fields: [JSONValue.Field] = [.init("error", .string(message))]
        if messages.count > 1 { fields.append(.init("errors", .array(messages.map(JSONValue.string)))) }
        fields.append(.init("hint", hint.map(JSONValue.string) ?? .null))
        fields.append(.init("code", .integer(Int(kind.rawValue))))
        return JSONValue.object(fields + more).text + "\n"
    }
}

/// An error that adds fields to its JSON.
package protocol DetailedError: Error {
    var fields: [JSONValue.Field] { get }
}
