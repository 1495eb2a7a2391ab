import QuloudCore
import QuloudSharing
import Testing

@testable import QuloudRooms

@Suite struct ErrorTests {
    private static let names: [Int32: String] = [
        1: """
        WrongState NotCandidate AlreadyConnected AlreadyAnswered NotMatched PINWrong EvaluationRefused LimitExceeded
        SignatureInvalid DefinitionChanged CriteriaChanged ProfileMalformed BallotMalformed BallotMissing
        ChallengeDishonest DecryptionInvalid EvaluatorsDisagree
        """,
        3: "HostAway TallierAway EvaluatorAway TooFewAnswers EngineMissing EngineMismatch EngineFailed",
        12: "KeyDoesNotFit",
    ]

    @Test func everyNameHasItsExitStatusAndAHint() throws {
        var found: [Int32: [String]] = [:]
        for name in RoomError.Name.allCases {
            found[name.kind.rawValue, default: []].append(name.rawValue)
            for party in RoomError.Party.allCases {
                let error = RoomError(name, party, "why")
                #expect(error.failure.kind == name.kind && error.failure.hint != nil)
                #expect(error.failure.message == "\(name.rawValue): why")
                #expect(try RoomError(encoded: error.encoded) == error)
            }
        }
        #expect(found == Self.names.mapValues { $0.split(whereSeparator: \.isWhitespace).map(String.init) })
    }

    @Test func aPeersOwnFaultIsBlamedOnItsRole() {
        let error = RoomError(.engineMissing, .local, "\u{1B}[2J").reported(by: "ben", as: .evaluator)
        #expect(error.party == .evaluator && error.failure.hint == "ask the evaluator to run `quloud bfv setup`")
        #expect(!error.detail.contains("\u{1B}"))
    }
}
