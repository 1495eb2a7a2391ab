import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Recovery words as a person types them, checked before anything is asked of the fabric.
package enum TypedWords {
    package static let count = RecoveryWords.count
    /// Of a share.
    package static let shareCount = RecoveryWords.shortCount

    /// A word, and the number that was typed in front of it.
    package struct Entry: Sendable, Equatable {
        package var number: Int?
        package var word: String
    }

    /// The words in `text`, whatever their case, spacing, punctuation and numbering.
    package static func parse(_ text: String) -> [String] { ordered(entries(in: text)) }

    /// In the order in which they were typed.
    package static func entries(in text: String) -> [Entry] {
        // Programs that read codes say what they have read.
        let text = text.lowercased().replacing("qr-code:", with: "")
        var (entries, number) = ([Entry](), Int?.none)
        for token in text.split(whereSeparator: { !$0.isLetter && !$0.isNumber }) {
            let digits = token.prefix { $0.isASCII && $0.isNumber }
            number = Int(digits) ?? number
            let word = String(token.dropFirst(digits.count))
            guard !word.isEmpty else { continue }
            entries.append(Entry(number: number.take(), word: RecoveryWords.completing(word) ?? word))
        }
        return entries
    }

    /// By their numbers if they are numbered 1, 2, 3 and so on, as a sheet with columns is when it is read row by row.
    package static func ordered(_ entries: [Entry]) -> [String] {
        guard Set(entries.map(\.number)) == Set(entries.indices.map { $0 + 1 }) else { return entries.map(\.word) }
        return entries.sorted { $0.number ?? 0 < $1.number ?? 0 }.map(\.word)
    }

    /// The code of a share in a text: its words, or the line that was made for one person.
    package static func shareCode(in text: String) -> String {
        let line = text.split(whereSeparator: \.isNewline).first { SealedCode.isOne(String($0)) }
        return line.map(String.init) ?? parse(text).joined(separator: " ")
    }

    static func root(_ words: [String]) throws(Failure) -> SecretBytes {
        do {
            return try RecoveryWords.decode(words)
        } catch {
            throw Failure(
                .wrongKey, "invalid recovery phrase: \(error)", hint: "check each word against your paper copy")
        }
    }

    /// - Throws: `Failure` with what is wrong with them.
    package static func check(_ words: [String]) throws(Failure) { _ = try root(words) }

    /// The first word that is not in the list: its position, counted from 1, and at most three that are close.
    package static func unknown(in words: [String]) -> (position: Int, nearest: [String])? {
        RecoveryWords.unknown(in: words)
    }
}
