import FoundationEssentials
import QuloudCore

/// Picks the objects at one depth out of JSON that arrives in pieces, so that a list of a million files needs no memory.
struct JSONObjects: Sendable {
    private let wanted: Int
    private var (depth, isInText, isEscaped) = (0, false, false)
    private var object: [UInt8] = []

    /// - Parameter depth: 1 for the outermost objects.
    init(depth: Int) { wanted = depth }

    mutating func take<Value: Decodable>(_ bytes: ArraySlice<UInt8>, as type: Value.Type) throws -> [Value] {
        var found: [Value] = []
        for byte in bytes {
            if !isInText, byte == UInt8(ascii: "{") { depth += 1 }
            if depth >= wanted { object.append(byte) }
            if isInText {
                if !isEscaped, byte == UInt8(ascii: "\"") { isInText = false }
                isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
            } else if byte == UInt8(ascii: "\"") {
                isInText = true
            } else if byte == UInt8(ascii: "}") {
                depth -= 1
                guard depth == wanted - 1 else { continue }
                found.append(try Self.decode(object))
                object.removeAll(keepingCapacity: true)
            }
        }
        return found
    }

    static func all<Value: Decodable>(_ bytes: [UInt8], depth: Int = 1, as type: Value.Type) throws -> [Value] {
        var objects = JSONObjects(depth: depth)
        return try objects.take(bytes[...], as: type)
    }

    private static func decode<Value: Decodable>(_ bytes: [UInt8]) throws(Failure) -> Value {
        do { return try JSONDecoder().decode(Value.self, from: Data(withoutSurrogates(bytes))) } catch {
            throw Failure(.failed, "cannot parse the program's JSON output: \(error)", hint: "check its version")
        }
    }

    /// Python writes a byte that is not UTF-8 as a lone surrogate, \udc80 to \udcff, which is no valid JSON text.
    private static func withoutSurrogates(_ bytes: [UInt8]) -> [UInt8] {
        var (bytes, index, isAfterLead) = (bytes, 0, false)
        while index + 6 <= bytes.count {
            guard bytes[index] == UInt8(ascii: "\\") else {
                (index, isAfterLead) = (index + 1, false)
                continue
            }
            let isUnit = bytes[index + 1] == UInt8(ascii: "u")
            let unit =
                isUnit ? UInt16(String(decoding: bytes[index + 2..<index + 6], as: UTF8.self), radix: 16) ?? 0 : 0
            if UTF16.isTrailSurrogate(unit), !isAfterLead {
                bytes.replaceSubrange(index + 2..<index + 6, with: "fffd".utf8)
            }
            (index, isAfterLead) = (index + (isUnit ? 6 : 2), UTF16.isLeadSurrogate(unit))
        }
        return bytes
    }
}

extension Timestamp {
    /// - Parameter text: as in RFC 3339.
    init(foreign text: String) throws(Failure) {
        guard let moment = EventTime.parse(Array(text.utf8)) else {
            throw Failure(
                .failed, "cannot parse the snapshot time \"\(text)\"", hint: "check the program's version")
        }
        self = moment
    }
}
