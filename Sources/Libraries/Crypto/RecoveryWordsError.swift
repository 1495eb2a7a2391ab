/// Why words do not give a secret. Never carries the words that were typed, only words of the public list.
package enum RecoveryWordsError: Error, Equatable, Sendable {
    case wrongCount(Int, expected: Int)
    /// The word at this position, counted from 1, is not in the list; `nearest` are at most three that are.
    case unknownWord(position: Int, nearest: [String])
    /// Every word is in the list, but they do not belong together in this order.
    case wrongChecksum
}

extension RecoveryWordsError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .wrongCount(let count, let expected):
            "expected \(expected) words, found \(count)"
        case .unknownWord(let position, let nearest) where nearest.isEmpty:
            "word \(position) is not in the word list"
        case .unknownWord(let position, let nearest):
            "word \(position) is not in the word list; did you mean \(nearest.joined(separator: ", "))?"
        case .wrongChecksum:
            "the checksum does not match; a word is probably wrong or out of order"
        }
    }
}
