import QuloudCore
import QuloudCrypto
import QuloudServices
import QuloudSharing

/// `quloud room result`. On the host, it first finishes the count.
package struct RoomResultRequest: Operation {
    package static let name = "room-result"
    package static let fabricNeed = FabricNeed.always

    package var room: String

    package init(_ room: String) { self.room = room }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<RoomResultReport> {
        try await node.taking(emit) { me in
            let found = try await RoomFinder(me).room(called: room, prefersRunning: false)
            guard let id = found.transcript?.id else {
                var report = try RoomResultReport(await Respondent(me).result(of: found), names: me.name)
                report.receiptsChecked = found.receipt == nil ? 0 : 1
                return report
            }
            try await Organiser(me).count(id)
            let transcript = try await me.hosted(id).transcript
            var report = try RoomResultReport(transcript, names: me.name)
            if transcript.terms.isSealed { report.take(try await Organiser(me).sealedAnswers(in: id)) }
            return report
        }
    }
}

/// A part of the proof of `quloud room result --proof`. The command checks that the parts add up to the result's head.
package struct RoomProofRequest: Operation {
    package static let name = "room-proof"
    package static let fabricNeed = FabricNeed.always

    package struct Part: Codable, Sendable, Equatable {
        package var lines: String
        /// The request for the next part.
        package var next: RoomProofRequest?
        /// The hash chain up to here.
        package var head: String
    }

    package var room: String
    private var start = 0
    private var head = Bytes32().hex

    package init(_ room: String) { self.room = room }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RoomOutcome<Part> {
        try await node.taking(emit) { me in
            guard let id = Bytes32(hex: room), let state = try await me.book.state(of: id) else {
                throw Failure(.notFound, "this node takes no part in the room", hint: "ask its organiser for the proof")
            }
            let (host, step) = (
                state.isHosted ? me.node.id : try state.current().host, RoomStep.transcript(room: id, from: start)
            )
            guard let page: TranscriptPage = try await me.ask(host, step, as: .host) else {
                throw RoomError(.hostAway, .host, "\(me.name(of: host)) stopped sending the transcript")
            }
            var next = self
            next.head = page.records.reduce(Bytes32(hex: head) ?? Bytes32()) { $1.head(after: $0) }.hex
            next.start = page.next ?? 0
            return Part(
                lines: page.records.map { RoomProof.line(of: $0) }.joined(), next: next.start > start ? next : nil,
                head: next.head)
        }
    }
}

package struct RoomResultReport: Codable, Sendable, Equatable {
    package struct Question: Codable, Sendable, Equatable {
        package var id: String
        package var text: String
        /// "single", "multiple" or "text".
        package var kind: String
        package var options: [Option]
        /// Free text, for the organiser.
        package var texts: [Text]?
    }

    package struct Option: Codable, Sendable, Equatable {
        package var option: String
        /// Of sealed answers, only the organiser has it.
        package var count: Int?
        /// Of sealed answers, for the organiser: who chose it.
        package var respondents: [String]?
    }

    package struct Text: Codable, Sendable, Equatable {
        package var respondent: String
        package var text: String
    }

    package var room: String
    package var name: String
    package var title: String
    /// The name and the verification words on the organiser's card.
    package var organiser: String
    package var organiserWords: [String]
    package var talliers: [String]
    package var criteria: [Attribute]
    package var isSealed: Bool
    package var joined: Int
    package var matched: Int
    package var answers: Int
    package var questions: [Question]
    /// Respondents whose sealed answers cannot be read, and are not counted.
    package var unreadable: [String] = []
    /// How many receipts were found to have their ballots in the count.
    package var receiptsChecked = 0
    /// The hash of the whole transcript. All who see the same one have the same result.
    package var transcript: String

    /// - Parameter names: nil for the names on the talliers' cards.
    package init(_ counted: Transcript, names: ((NodeID) -> String)? = nil) throws(RoomError) {
        let (terms, card) = (counted.terms, counted.proposal.organiser)
        (room, name, title, transcript) = (counted.id.hex, terms.name, terms.title, counted.head.hex)
        (organiser, organiserWords, isSealed) = (card.name, card.words, terms.isSealed)
        talliers = counted.proposal.talliers.map {
            names?($0) ?? "\(counted.tallyKeys[$0]?.card.name ?? "") (node \($0.short))"
        }
        criteria = counted.criteria?.value ?? []
        (joined, matched, answers) = (
            counted.seats.count, counted.seats.values.count(where: \.isMatched), counted.ballots
        )
        let counts = terms.isSealed ? nil : try counted.counts()
        questions = (counted.questions?.value ?? []).enumerated().map { place, question in
            Question(
                id: question.id, text: question.text, kind: question.kind.rawValue,
                options: question.options.enumerated().map { Option(option: $1, count: counts?[place][$0]) })
        }
    }

    fileprivate mutating func take(_ sealed: [(name: String, answers: [RoomAnswer]?)]) {
        unreadable = sealed.filter { $0.answers == nil }.map(\.name)
        for place in questions.indices {
            let given = sealed.compactMap { one in one.answers.map { (name: one.name, answer: $0[place]) } }
            for option in questions[place].options.indices {
                let names = given.filter { $0.answer.choices.contains(option) }.map(\.name)
                questions[place].options[option].count = names.count
                questions[place].options[option].respondents = names
            }
            guard questions[place].options.isEmpty else { continue }
            questions[place].texts = given.filter { !$0.answer.text.isEmpty }.map {
                Text(respondent: $0.name, text: $0.answer.text)
            }
        }
    }
}
