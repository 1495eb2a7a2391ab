import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudRooms
import QuloudServices
import QuloudSystem

struct AnswerRoomCommand: Command {
    private typealias Report = RoomAnswerReport

    var room: String
    var file: RawText?
    var printsTemplate = false
    var isDraft = false
    /// Where the host's receipt is written.
    var receipt: RawText?

    func run(_ session: Session) async throws {
        let target = try receipt.map(session.newFile)
        let bytes = try file.map { try BoundedFile.read(session.absolute($0).text, sizeMax: 1 << 20) }
        if let bytes, let file { try AnswerFile.check(bytes, named: file.text) }
        var report = try await step(.consider, in: room, session)
        if printsTemplate {
            report = try await step(.match, in: report.room.room, session)
            let text = AnswerFile.template(for: report.questions ?? [], report.answers, isSealed: report.room.isSealed)
            return session.output.result(report, text: text)
        }
        if let bytes, let file {
            report = try await answer(with: bytes, named: file.text, report, session)
        } else if report.isFinal {
            report = try await step(.send(report.answers.compactMap(\.self)), in: report.room.room, session)
        } else {
            guard let answered = try await converse(report, session) else {
                return session.output.note(
                    "nothing was sent; the organiser cannot tell this from a profile that does not fit")
            }
            report = answered
        }
        let text =
            report.isFinal
            ? "\(report.room.host) has your answers, and signed a receipt; \(report.room.privacy)"
            : "the draft is saved on this node; run `quloud room answer \(Wording.argument(report.room.name))` to send it"
        try session.conclude(report, text: SafeText.line(text), nil)
        if let target, let receipt = report.receipt { try QuloudNode.writeDocument(receipt, to: target) }
    }

    private func answer(with bytes: [UInt8], named name: String, _ considered: Report, _ session: Session) async throws
        -> Report
    {
        let id = considered.room.room
        let questions = try await step(.match, in: id, session).questions ?? []
        let answers = try AnswerFile.answers(in: bytes, named: name, to: questions, isDraft: isDraft)
        return try await step(isDraft ? .draft(answers) : .send(answers.compactMap(\.self)), in: id, session)
    }

    /// nil if the user declines.
    private func converse(_ considered: Report, _ session: Session) async throws -> Report? {
        guard Terminal.isInput else {
            throw Failure(
                .usage, "the dialogue needs a terminal",
                hint:
                    "in a script, fill in the output of `quloud room answer \(Wording.argument(considered.room.name)) --template`, and give it as FILE"
            )
        }
        let id = considered.room.room
        guard try await talk({ try $0.consents(to: considered) }) else { return nil }
        var report = try await step(.match, in: id, session)
        let questions = report.questions ?? []
        var answers = report.answers.isEmpty ? questions.map { _ in nil } : report.answers
        for (place, question) in questions.enumerated() {
            answers[place] = try await talk { [answers] in
                try $0.answer(to: question, number: place + 1, of: questions.count, draft: answers[place])
            }
            report = try await step(.draft(answers), in: id, session)
        }
        let complete = answers.compactMap(\.self)
        guard !isDraft, try await talk({ try $0.confirms(complete, to: questions) }) else { return report }
        return try await step(.send(complete), in: id, session)
    }

    private func step(_ action: AnswerRoomRequest.Action, in room: String, _ session: Session) async throws -> Report {
        try await session.perform(AnswerRoomRequest(room, action)).get()
    }

    private func talk<Value: Sendable>(_ work: @escaping @Sendable (AnswerDialogue) throws -> Value) async throws
        -> Value
    {
        // After an operation, Dispatch goes on catching these signals. The draft is saved, so nothing is lost.
        let handlers = [Signals.Stop.interrupt, .terminate].map {
            SignalHandler($0.number) { Signals.exitInterrupted() }
        }
        defer { withExtendedLifetime(handlers) {} }
        do {
            return try await WordsTerminal.pool.run { try work(AnswerDialogue { try Terminal.ask($0) }) }
        } catch let error as TerminalError {
            throw Failure(
                .failed, "no answers were sent: \(error)", hint: "run the command again; a draft keeps what you typed")
        }
    }
}
