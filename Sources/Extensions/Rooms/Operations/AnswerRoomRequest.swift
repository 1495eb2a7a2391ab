import QuloudCore
import QuloudServices

/// The steps of `quloud room answer`.
package struct AnswerRoomRequest: Operation {
    package static let name = "answer-room"
    package static let fabricNeed = FabricNeed.always

    package enum Action: Codable, Sendable, Equatable {
        /// Gets the criteria, and tells the host nothing.
        case consider
        /// Shows the host that the profile fits, and gets the questions.
        case match
        case draft([RoomAnswer?])
        case send([RoomAnswer])
    }

    package var room: String
    package var action: Action

    package init(_ room: String, _ action: Action) { (self.room, self.action) = (room, action) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<RoomAnswerReport> {
        try await node.taking(emit) { me in
            let (respondent, found) = (Respondent(me), try await RoomFinder(me).room(called: room))
            let state =
                switch action {
                case .consider: try await respondent.consider(found)
                case .match: try await respondent.match(found)
                case .draft(let answers): try await respondent.saveDraft(answers, in: found)
                case .send(let answers): try await respondent.send(answers, in: found)
                }
            return RoomAnswerReport(
                room: try RoomReport(state, at: me), questions: state.questions,
                answers: state.ballot?.answers ?? state.draft, isFinal: state.ballot != nil,
                receipt: state.receipt.map(RoomProof.text))
        }
    }
}

package struct RoomAnswerReport: Codable, Sendable, Equatable {
    package var room: RoomReport
    /// nil before the match.
    package var questions: [RoomQuestion]?
    /// The draft, or what was sent.
    package var answers: [RoomAnswer?]
    package var isFinal: Bool
    /// The text of the host's receipt.
    package var receipt: String?
}
