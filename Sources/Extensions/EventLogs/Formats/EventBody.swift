import QuloudCore

/// Splits the body of an append into events, and leaves their text as it is.
package enum EventBody {
    /// Accepts one JSON object, one on each line, or an array of them.
    package static func events(in body: [UInt8]) throws(Failure) -> [String] {
        func isBlank(_ byte: UInt8) -> Bool { [0x20, 0x09, 0x0A, 0x0D].contains(byte) }
        var rest = TextFile.utf8(body).drop(while: isBlank)
        while let last = rest.last, isBlank(last) { rest.removeLast() }
        let isArray = rest.first == UInt8(ascii: "[") && rest.last == UInt8(ascii: "]")
        if isArray { rest = rest.dropFirst().dropLast().drop(while: isBlank) }
        var events: [String] = []
        while !rest.isEmpty {
            if isArray, !events.isEmpty {
                guard rest.popFirst() == UInt8(ascii: ",") else {
                    throw invalid(events.count + 1, "a comma is missing before it")
                }
                rest = rest.drop(while: isBlank)
            }
            let bytes = object(from: &rest)
            do { _ = try EventText(bytes) } catch {
                throw invalid(events.count + 1, "\(error.reason) at byte \(error.offset + 1)")
            }
            events.append(String(decoding: bytes, as: UTF8.self))
            rest = rest.drop(while: isBlank)
        }
        return events
    }

    /// Up to the brace that closes the first one, on one line. `EventText` judges what it is.
    private static func object(from rest: inout ArraySlice<UInt8>) -> [UInt8] {
        var (bytes, depth, isQuoted, isEscaped) = ([UInt8](), 0, false, false)
        while let byte = rest.popFirst() {
            bytes.append(!isQuoted && (byte == 0x0A || byte == 0x0D) ? 0x20 : byte)
            if isQuoted {
                isQuoted = isEscaped || byte != UInt8(ascii: "\"")
                isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
            } else if byte == UInt8(ascii: "\"") {
                isQuoted = true
            } else if byte == UInt8(ascii: "{") {
                depth += 1
            } else if byte == UInt8(ascii: "}") {
                depth -= 1
                if depth <= 0 { break }
            }
        }
        return bytes
    }

    private static func invalid(_ number: Int, _ reason: String) -> Failure {
        Failure(
            .usage, "event \(number) is invalid, so none was appended: \(reason)",
            hint: "send a JSON object, an array of them, or one on each line")
    }
}
