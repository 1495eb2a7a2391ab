import QuloudCore
import QuloudSystem

/// A line of the node's journal: what happened, as programs and people read it.
package struct JournalEvent: Codable, Sendable, Equatable {
    /// Increases with each event, even across restarts.
    package var number: Int64
    package var time: Int64
    /// A stable name from docs/reference/events.md, such as "backup.finished".
    package var event: String
    package var severity: EventMeaning.Severity
    /// A one-sentence description.
    package var text: String
    /// The event's fields, as listed in docs/reference/events.md.
    package var fields: [String: EventValue]

    package init(
        number: Int64, time: Int64, event: String, severity: EventMeaning.Severity, text: String,
        fields: [String: EventValue] = [:]
    ) {
        (self.number, self.time, self.event, self.severity) = (number, time, event, severity)
        (self.text, self.fields) = (text, fields)
    }

    package subscript(_ field: EventField) -> EventValue? { fields[field.rawValue] }

    package func `is`(_ event: NodeEvent) -> Bool { self.event == event.rawValue }
}

package enum EventValue: Codable, Sendable, Equatable {
    case flag(Bool)
    case integer(Int)
    case number(Double)
    case text(String)

    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        if let flag = try? container.decode(Bool.self) {
            self = .flag(flag)
        } else if let integer = try? container.decode(Int.self) {
            self = .integer(integer)
        } else if let number = try? container.decode(Double.self) {
            self = .number(number)
        } else {
            self = .text(try container.decode(String.self))
        }
    }

    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        switch self {
        case .flag(let flag): try container.encode(flag)
        case .integer(let integer): try container.encode(integer)
        case .number(let number): try container.encode(number)
        case .text(let text): try container.encode(text)
        }
    }

    package var text: String? { if case .text(let text) = self { text } else { nil } }
    package var isTrue: Bool { self == .flag(true) }
    package var double: Double? {
        switch self {
        case .integer(let integer): Double(integer)
        case .number(let number): number
        case .flag, .text: nil
        }
    }

    /// nil for what is no single value.
    init?(_ value: JSONValue, textMax: Int) {
        switch value {
        case .bool(let flag): self = .flag(flag)
        case .integer(let integer): self = .integer(integer)
        case .number(let number) where number.isFinite: self = .number(number)
        case .string(let text): self = .text(String(text.prefix(textMax)))
        case .null, .number, .text, .array, .object: return nil
        }
    }
}
