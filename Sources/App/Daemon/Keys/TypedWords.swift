import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Recovery words as a person types them, checked before anything is asked of the fabric.
package enum TypedWords {
    package static let count = RecoveryWords.count
    /// Of a share.
    package static let shareCount = RecoveryWords.shortCount

    /// The words in `text`, however they are spaced and cased, and with or without the numbers they are shown with.
    package static func parse(_ text: String) -> [String] {
        // Programs that read codes say what they have read.
        let text = text.lowercased().replacing("qr-code:", with: "")
        return text.split { $0.isWhitespace || $0 == "," }.map(String.init).compactMap { word in
            let bare = word.drop { $0.isASCII && $0.isNumber }
            if bare.count == word.count { return word }
            let rest = bare.first == "." || bare.first == ")" ? bare.dropFirst() : bare
            return rest.isEmpty ? nil : String(rest)
        }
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
