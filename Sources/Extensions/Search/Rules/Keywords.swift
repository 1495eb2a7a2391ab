import QuloudCore

/// Prepares texts and questions for a tokenizer that splits at spaces and punctuation: pure.
///
/// In scripts without spaces each character becomes a token, and a question looks for pairs of them. SQLite's trigram
/// tokenizer would miss words of two characters, which most Chinese words are.
package enum Keywords {
    private static let countMax = 64

    private static let stopWords = Set(
        """
        a about am an and any are as at be been but by can could did do does for from had has have he her his how i if \
        in into is it its me my of on or our s she should so t than that the their them there these they this those to \
        us was we were what when where which who whom whose why will with would you your
        """.split(separator: " ").map(String.init))

    package static func spaced(_ text: String) -> String {
        guard text.utf8.contains(where: { $0 >= 0x80 }) else { return text }
        var spaced = String.UnicodeScalarView()
        for scalar in folded(composed(text)).unicodeScalars {
            spaced.append(contentsOf: isUnspaced(scalar) ? [" ", scalar, " "] : [scalar])
        }
        return String(spaced)
    }

    /// What to look for, in the order of the question.
    package static func phrases(of question: String) -> [String] {
        var (phrases, word, previous) = ([String](), "", Unicode.Scalar?.none)
        for scalar in composed(question + " ").unicodeScalars {
            let isMark = [.nonspacingMark, .spacingMark].contains(scalar.properties.generalCategory)
            let isLetter = scalar.properties.isAlphabetic || scalar.properties.numericType != nil
            if !isUnspaced(scalar), isLetter || isMark {
                word.unicodeScalars.append(scalar)
                previous = nil
                continue
            }
            if !word.isEmpty { phrases.append(word) }
            word = ""
            // The tokenizer drops marks, too.
            guard !isMark else { continue }
            if isLetter, let previous { phrases.append("\(previous) \(scalar)") }
            if isLetter, scalar.properties.isIdeographic { phrases.append(String(scalar)) }
            previous = isLetter ? scalar : nil
        }
        // "IT" and "US" are no stop words.
        let telling = phrases.filter { !stopWords.contains($0.lowercased()) || ($0.count > 1 && $0 == $0.uppercased()) }
        var seen: Set<String> = []
        let unique = (telling.isEmpty ? phrases : telling).map(folded).filter { seen.insert($0).inserted }
        return Array(unique.prefix(countMax))
    }

    private static func composed(_ text: String) -> String {
        String(decoding: NameFolding.composed(Array(text.utf8)[...]), as: UTF8.self)
    }

    /// The way through upper case also turns "ß" into "ss", and takes apart the ligatures that PDFs have.
    private static func folded(_ text: String) -> String { text.uppercased().lowercased() }

    /// Thai, Lao, Tibetan, Burmese, Khmer, kana, Chinese characters, and Korean, which attaches particles to its words.
    private static func isUnspaced(_ scalar: Unicode.Scalar) -> Bool {
        switch scalar.value {
        case 0x0E00...0x109F, 0x1780...0x17FF, 0x3040...0x30FF, 0x3400...0x9FFF, 0xAC00...0xD7AF, 0xF900...0xFAFF,
            0x20000...0x3134F:
            true
        default: false
        }
    }
}
