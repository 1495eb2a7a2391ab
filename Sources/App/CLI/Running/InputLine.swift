import QuloudCore
import QuloudEventLogs
import QuloudSystem

/// A line of input without its line end, or a part of a line that is too long to be held at once.
struct InputLine: Sendable, Equatable {
    let bytes: [UInt8]
    /// The next part belongs to the same line.
    var continues = false

    /// Splits it near `offset`, which must be at least 4 and inside the line, between two UTF-8 sequences.
    func split(near offset: Int) -> (first: InputLine, second: InputLine) {
        let cut = (offset - 3...offset).last { !UTF8.isContinuation(bytes[$0]) } ?? offset
        return (
            InputLine(bytes: Array(bytes[..<cut]), continues: true),
            InputLine(bytes: Array(bytes[cut...]), continues: continues)
        )
    }

    /// The line as `{"text": …}`. If that is too long for one event, there are several, and all but the last have
    /// `"continues": true`.
    func plainEvents() throws(EventFault) -> [EventText] {
        var fields = [JSONValue.Field("text", .string(String(decoding: bytes, as: UTF8.self)))]
        if continues { fields.append(JSONValue.Field("continues", .bool(true))) }
        let text = JSONValue.object(fields).text.utf8
        guard text.count > EventText.countMax else { return [try EventText(text)] }
        let (first, second) = split(near: bytes.count / 2)
        return try first.plainEvents() + second.plainEvents()
    }
}
