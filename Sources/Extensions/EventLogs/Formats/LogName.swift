/// What an event log is called: letters, digits, ".", "_" and "-", and not ".", "_" or "-" first.
package struct LogName: Hashable, Comparable, Sendable, CustomStringConvertible {
    package static let countMax = 64

    package let text: String

    package init(_ text: String) throws(LogError) {
        let isPlain = text.utf8.allSatisfy { Self.isWordCharacter($0) || [0x2D, 0x2E, 0x5F].contains($0) }
        guard isPlain, text.utf8.count <= Self.countMax, let first = text.utf8.first, Self.isWordCharacter(first) else {
            throw .name(text)
        }
        self.text = text
    }

    private static func isWordCharacter(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "a")...UInt8(ascii: "z"),
            UInt8(ascii: "A")...UInt8(ascii: "Z"):
            true
        default: false
        }
    }

    package var description: String { text }
    package static func < (left: LogName, right: LogName) -> Bool { left.text < right.text }
}
