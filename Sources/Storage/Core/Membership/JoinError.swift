/// Why a guest was not let in.
package enum JoinError: Error, Sendable, Equatable {
    case malformedCode
    case unknownWord(String, nearest: [String])
    /// No invitation with this number is open.
    case notInvited
    /// The words are others, or somebody between the two shows each another broker.
    case wrongCode
    /// Nobody opens at this broker.
    case nobody
    /// What came is no answer to what was asked.
    case garbled
}

extension JoinError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .malformedCode:
            Failure(.usage, "invalid invite code: expected a number followed by words, such as 7-river-ladder")
        case .unknownWord(let word, let nearest):
            Failure(
                .usage, "\"\(word)\" is not a word used in invite codes",
                hint: nearest.isEmpty ? nil : "did you mean \(nearest.joined(separator: " or "))?")
        case .notInvited:
            Failure(
                .notFound, "this invite code is not valid: it has been used, has expired, or is for a different broker",
                hint: "ask the broker host's operator to run `quloud invite NAME` again")
        case .wrongCode:
            Failure(
                .wrongKey, "the invite code is wrong, or an attacker is impersonating the broker",
                hint: "ask for a new code and check every word; a short invite code allows only one attempt")
        case .nobody:
            Failure(
                .fabricUnreachable, "a broker is running at that address, but no node there accepts new members",
                hint: "check the address, and that the node that invited you is running")
        case .garbled:
            Failure(
                .failed, "the broker host sent an unexpected response",
                hint: "check that both machines run the same version of quloud")
        }
    }
}
