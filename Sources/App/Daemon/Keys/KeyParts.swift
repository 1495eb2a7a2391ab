import QuloudCore
import QuloudCrypto

/// The recovery words in parts that people keep apart, some of which bring them back.
package enum KeyParts {
    package static let wordCount = KeyPart.wordCount
    package static let totalMax = KeyPart.totalMax

    /// - Parameters:
    ///   - words: the 24 recovery words.
    ///   - needed: 2 or more, and at most `total`.
    /// - Returns: 30 words for each part.
    package static func split(_ words: [String], needed: Int, total: Int) throws -> [[String]] {
        try KeyPart.split(TypedWords.root(words), needed: needed, total: total).map(\.words)
    }

    /// Parts as they come, checked at once.
    package struct Joining {
        private var parts: [KeyPart] = []

        package init() {}

        /// - Returns: the recovery words, as soon as there are enough parts.
        /// - Throws: `Failure`, and the part does not count.
        package mutating func add(_ words: [String]) throws(Failure) -> [String]? {
            do {
                let part = try KeyPart(words: words)
                return try RecoveryWords.encode(try KeyPart.join(parts + [part]))
            } catch KeyPartError.tooFew {
                if let part = try? KeyPart(words: words) { parts.append(part) }
                return nil
            } catch {
                throw Failure(.wrongKey, "\(error)", hint: (error as? KeyPartError).map(Self.hint))
            }
        }

        /// How many are still to come; nil while there is none.
        package var missing: Int? { parts.first.map { $0.needed - parts.count } }

        private static func hint(_ error: KeyPartError) -> String {
            switch error {
            case .foreign: "use recovery shares that have the same second word; those belong together"
            case .repeated: "enter a different recovery share"
            case .wrongSecret: "try other recovery shares; one of these has been altered"
            case .wrongCount, .unknownWord, .wrongChecksum, .tooFew: "check each word against your paper copy"
            }
        }
    }
}
