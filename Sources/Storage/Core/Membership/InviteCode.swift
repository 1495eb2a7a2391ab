import QuloudCrypto

/// What an inviter tells a guest, as in `7-river-ladder`: the number of the invitation, and words. Two of them are told by phone and good
/// for one guess; twelve are a ticket, which nobody guesses.
package struct InviteCode: Sendable, Hashable, CustomStringConvertible {
    package static let spokenWords = 2
    package static let ticketWords = 12

    package let number: UInt16
    package let words: [String]

    package init(number: UInt16, words: [String]) { (self.number, self.words) = (number, words) }

    package static func random(number: UInt16, isTicket: Bool) -> InviteCode {
        InviteCode(number: number, words: RecoveryWords.random(isTicket ? ticketWords : spokenWords))
    }

    /// As somebody typed it: with dashes, dots or spaces between.
    package init(typed text: String) throws(JoinError) {
        let parts = text.lowercased().split { !$0.isASCII || !($0.isLetter || $0.isNumber) }.map(String.init)
        guard let first = parts.first, let number = UInt16(first),
            [Self.spokenWords, Self.ticketWords].contains(parts.count - 1)
        else { throw .malformedCode }
        if let (position, nearest) = RecoveryWords.unknown(in: Array(parts.dropFirst())) {
            throw .unknownWord(parts[position], nearest: nearest)
        }
        self.init(number: number, words: Array(parts.dropFirst()))
    }

    /// Whether it looks like a code, perhaps with a slip in it, and not like an address.
    package static func isMeant(by text: String) -> Bool {
        do throws(JoinError) { _ = try InviteCode(typed: text) } catch {
            guard case .unknownWord = error else { return false }
        }
        return true
    }

    package var isTicket: Bool { words.count == Self.ticketWords }
    package var description: String { "\(number)-" + words.joined(separator: "-") }
    /// What both sides know.
    var secret: [UInt8] { Array(words.joined(separator: "-").utf8) }
}
