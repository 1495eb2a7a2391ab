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
            Failure(.usage, "that is no code: it has a number and words, as in 7-river-ladder")
        case .unknownWord(let word, let nearest):
            Failure(
                .usage, "no code has the word \"\(word)\"",
                hint: nearest.isEmpty ? nil : "was it \(nearest.joined(separator: " or "))?")
        case .notInvited:
            Failure(
                .notFound, "no such invitation is open: it was used, has ended, or is somebody else's",
                hint: "ask for a new one: quloud invite NAME")
        case .wrongCode:
            Failure(
                .wrongKey, "the words are not those of the invitation, or somebody is between you and the broker",
                hint: "a spoken code is void now: ask for a new one, and compare every word")
        case .nobody:
            Failure(
                .fabricUnreachable, "a broker answers there, but nobody who lets guests in",
                hint: "check the address; the node that invited you has to run")
        case .garbled:
            Failure(
                .failed, "the node that invites answers something else than it was asked",
                hint: "see that both sides run the same version of quloud")
        }
    }
}
