/// What the announcement of an invitation says beside its port: the texts of a DNS-SD TXT record (RFC 6763).
package struct InvitationRecord: Sendable, Equatable {
    static let serviceType = "_quloud._tcp"
    /// Of how host and guest talk.
    static let version = "2"
    /// Texts that are read of a stranger's record, and the longest that there can be.
    static let textsMax = 32
    static let textMax = 255

    /// The number that an invitation's code begins with.
    package let number: Int

    package init(number: Int) { self.number = number }

    var texts: [String] { ["v=\(Self.version)", "invite=\(number)"] }

    /// Whether a record, which anybody on the network may have written, announces this invitation.
    package func isAnnounced(by texts: [[UInt8]]) -> Bool {
        Self.value(of: "v", in: texts) == Array(Self.version.utf8)
            && Self.value(of: "invite", in: texts) == Array(String(number).utf8)
    }

    /// Of a key that comes several times, the first counts; its case does not.
    private static func value(of key: String, in texts: [[UInt8]]) -> [UInt8]? {
        let key = Array(key.utf8)
        for text in texts.prefix(textsMax) where text.count <= textMax {
            let name = text.prefix { $0 != UInt8(ascii: "=") }
            // Only letters differ by this bit from another character of a key.
            guard name.count == key.count, zip(name, key).allSatisfy({ $0 | 0x20 == $1 }) else { continue }
            return Array(text.dropFirst(name.count + 1))
        }
        return nil
    }
}
