import QuloudCore
import QuloudServices

/// Why a step in a room, or with a table, failed.
package struct RoomError: Error, Codable, Sendable, Equatable {
    /// The list is closed, and the names are stable.
    package enum Name: String, Codable, Sendable, CaseIterable {
        // Refused.
        case wrongState = "WrongState"
        case notCandidate = "NotCandidate"
        case alreadyConnected = "AlreadyConnected"
        case alreadyAnswered = "AlreadyAnswered"
        case notMatched = "NotMatched"
        case pinWrong = "PINWrong"
        case evaluationRefused = "EvaluationRefused"
        case limitExceeded = "LimitExceeded"
        // Something is false.
        case signatureInvalid = "SignatureInvalid"
        case definitionChanged = "DefinitionChanged"
        case criteriaChanged = "CriteriaChanged"
        case profileMalformed = "ProfileMalformed"
        case ballotMalformed = "BallotMalformed"
        case ballotMissing = "BallotMissing"
        case challengeDishonest = "ChallengeDishonest"
        case decryptionInvalid = "DecryptionInvalid"
        case evaluatorsDisagree = "EvaluatorsDisagree"
        // Not now.
        case hostAway = "HostAway"
        case tallierAway = "TallierAway"
        case evaluatorAway = "EvaluatorAway"
        case tooFewAnswers = "TooFewAnswers"
        case engineMissing = "EngineMissing"
        case engineMismatch = "EngineMismatch"
        case engineFailed = "EngineFailed"
        // The wrong key.
        case keyDoesNotFit = "KeyDoesNotFit"
    }

    /// The party at fault.
    package enum Party: String, Codable, Sendable, CaseIterable {
        case host, respondent, tallier, evaluator
        /// The node that reports the error.
        case local
        /// For example, when a room has too few answers.
        case nobody
    }

    package let name: Name
    package let party: Party
    /// Never has values of a profile, a ballot or a table.
    package let detail: String

    /// Travels as the detail of `hostAway`, because older releases know no other name for it.
    static let notUploaded = "it has the ballot, but signs no receipt until its holders have it too"

    /// The text is cut to what a message carries.
    package init(_ name: Name, _ party: Party, _ detail: String) {
        (self.name, self.party, self.detail) = (name, party, detail.plain(sizeMax: 255))
    }

    static func require(_ holds: Bool, _ name: Name, _ party: Party, _ detail: @autoclosure () -> String)
        throws(RoomError)
    {
        guard holds else { throw RoomError(name, party, detail()) }
    }

    /// The same error, as the node sees it that got it from a peer.
    func reported(by peer: String, as role: Party) -> RoomError {
        RoomError(name, party == .local ? role : party, "\(peer) reports: \(detail)")
    }
}

package typealias RoomOutcome<Report: Codable & Sendable & Equatable> = NamedOutcome<Report, RoomError>

extension RoomError: ExplainedError {
    package var failure: Failure { Failure(name.kind, "\(name.rawValue): \(detail)", hint: hint) }

    private var hint: String {
        let setup = party == .local ? "run `quloud bfv setup`" : "ask the \(party.rawValue) to run `quloud bfv setup`"
        return switch name {
        case .wrongState: "`quloud room show ROOM` says what comes next, and who does it"
        case .notCandidate:
            "`quloud room show ROOM` shows the room's talliers and its filter"
        case .alreadyConnected: "use one card on one machine; after a move to another machine, wait two minutes"
        case .alreadyAnswered: "answers are final; `quloud room result ROOM` shows the totals after the count"
        case .notMatched: "only members who joined and meet the criteria take part; see `quloud room show ROOM`"
        case .pinWrong: "run `quloud bfv check`, then join again"
        case .evaluationRefused:
            "the evaluator runs `quloud config set tables.evaluate_for NAME...` with that name among them"
        case .limitExceeded: "try again later, or with less; docs/extensions/rooms.md lists the limits"
        case .signatureInvalid where party == .nobody:
            "check that you have the right files, and get them again; if it stays, do not rely on this result"
        case .signatureInvalid, .definitionChanged, .criteriaChanged, .profileMalformed, .ballotMalformed,
            .ballotMissing, .decryptionInvalid:
            "do not rely on this result, and tell the others who take part"
        case .challengeDishonest: "do not join this room; nothing about your key was disclosed"
        case .evaluatorsDisagree: "nothing was decrypted; put the table again with other evaluators"
        case .hostAway where detail.hasSuffix(Self.notUploaded):
            "run the same command again later for the receipt; the organiser's upload waits for the broker, a holder or a backup"
        case .hostAway: "try again when the organiser's node is running; `quloud friends` shows who is online"
        case .tallierAway: "run `quloud room result ROOM` when the talliers' nodes are running"
        case .evaluatorAway:
            "it must be a member, online, on this release, and have you in [tables] evaluate_for; --at chooses others"
        case .tooFewAnswers: "wait for more members to take part, or end the room with `quloud room cancel ROOM`"
        case .engineMissing: setup
        case .engineMismatch: "run the same release of Quloud on both nodes, and `quloud bfv setup` on each"
        case .engineFailed: "try again; if it fails again, \(setup)"
        case .keyDoesNotFit: "run `quloud bfv check`; a table whose key is lost has to be put again"
        }
    }
}

extension RoomError.Name {
    package var kind: Failure.Kind {
        switch self {
        case .hostAway, .tallierAway, .evaluatorAway, .tooFewAnswers, .engineMissing, .engineMismatch, .engineFailed:
            .partly
        case .keyDoesNotFit: .wrongKey
        default: .failed
        }
    }
}
