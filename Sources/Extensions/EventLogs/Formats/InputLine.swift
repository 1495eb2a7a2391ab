import QuloudCore
import QuloudCrypto
import QuloudSystem

/// A line of input without its line end, or a part of a line that is too long to be held at once.
package struct InputLine: Sendable, Equatable {
    package let bytes: [UInt8]
    /// The next part belongs to the same line.
    package var continues = false

    package init(bytes: [UInt8], continues: Bool = false) { (self.bytes, self.continues) = (bytes, continues) }

    /// The lines that `input` completes.
    /// - Parameters:
    ///   - rest: the last line so far, which has no end yet.
    ///   - sizeMax: a line that grows longer without ending comes in parts.
    package static func lines(in input: [UInt8], after rest: inout [UInt8], sizeMax: Int) -> [InputLine] {
        var lines = input.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { Array($0) }
        lines[0] = rest + lines[0]
        rest = lines.removeLast()
        let complete = lines.map { InputLine(bytes: $0) }
        guard rest.count > sizeMax else { return complete }
        let (part, remainder) = InputLine(bytes: rest).split(near: sizeMax)
        rest = remainder.bytes
        return complete + [part]
    }

    /// Splits it near `offset`, which must be at least 4 and inside the line, between two UTF-8 sequences.
    func split(near offset: Int) -> (first: InputLine, second: InputLine) {
        let cut = (offset - 3...offset).last { !UTF8.isContinuation(bytes[$0]) } ?? offset
        return (
            InputLine(bytes: Array(bytes[..<cut]), continues: true),
            InputLine(bytes: Array(bytes[cut...]), continues: continues)
        )
    }

    /// The line as `{"text": …}`. If that is too long for one event, there are several, and all but the last have
    /// `"continues": true`. JSON is UTF-8, so a line in another encoding has its bytes in "base64" too.
    package func plainEvents() throws(EventFault) -> [EventText] {
        var fields = [JSONValue.Field("text", .string(String(decoding: bytes, as: UTF8.self)))]
        if String(validating: bytes, as: UTF8.self) == nil {
            fields.append(JSONValue.Field("base64", .string(Base64.encode(bytes))))
        }
        if continues { fields.append(JSONValue.Field("continues", .bool(true))) }
        let text = JSONValue.object(fields).text.utf8
        guard text.count > EventText.countMax else { return [try EventText(text)] }
        let (first, second) = split(near: bytes.count / 2)
        return try first.plainEvents() + second.plainEvents()
    }
}
