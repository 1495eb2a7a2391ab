import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudRooms
import QuloudServices

struct RoomExampleCommand: Command {
    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        session.output.result(["example": DefinitionFile.example], text: DefinitionFile.example)
    }
}

struct CreateRoomCommand: Command {
    var file: RawText
    var talliers: [String]

    func run(_ session: Session) async throws {
        let plan = try DefinitionFile.plan(
            in: BoundedFile.read(session.absolute(file).text, sizeMax: 1 << 20), named: file.text,
            now: Timestamp(milliseconds: TimeText.current.now))
        let report = try await session.perform(CreateRoomRequest(plan, talliers: talliers)).get()
        try session.conclude(report, text: report.text(.current), nil)
    }
}

struct RoomListCommand: Command {
    func run(_ session: Session) async throws {
        let report = try await session.perform(RoomsRequest()).get()
        if report.rooms.isEmpty {
            session.output.note("no rooms")
        } else {
            session.output.list(report.rooms, text: report.rooms.text)
        }
    }
}

struct ChangeRoomCommand: Command {
    var request: ChangeRoomRequest

    func run(_ session: Session) async throws {
        let report = try await session.perform(request).get()
        guard request.action != .show else { return session.output.result(report, text: report.text(.current)) }
        try session.conclude(report, text: report.text(.current), nil)
    }
}

struct RoomResultCommand: Command {
    var room: String
    var proof: RawText?
    var isCSV: Bool

    func run(_ session: Session) async throws {
        try session.requireOneFormat(isCSV: isCSV)
        let target = try proof.map(session.newFile)
        let report = try await session.perform(RoomResultRequest(room)).get()
        session.output.result(report, data: isCSV ? report.csv : SafeText.withoutC1(report.text))
        if let target { try QuloudNode.writeDocument(await Self.proof(of: report, session), to: target) }
        try session.conclude(report.shortfall)
    }

    private static func proof(of result: RoomResultReport, _ session: Session) async throws -> String {
        try await session.asking { node, emit in
            var (text, next): (String, RoomProofRequest?) = (RoomProof.heading + "\n", RoomProofRequest(result.room))
            while let request = next, text.utf8.count <= RoomProof.sizeMax {
                let part = try await node.perform(request, emit: emit).get()
                text += part.lines
                if part.head == result.transcript { return text }
                next = part.next
            }
            throw RoomError(
                .definitionChanged, .host, "the host sent another transcript for the proof than for the result")
        }
    }
}

/// Needs no node.
struct VerifyRoomCommand: Command {
    var file: RawText
    var receipts: [RawText]
    /// A file with a contact card.
    var organiser: RawText?
    var isCSV: Bool
    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        try session.requireOneFormat(isCSV: isCSV)
        let card = try organiser.map { try ContactCard(text: session.text(in: $0)) }
        let receipts = try receipts.map { try RoomProof.receipt(in: Array(session.text(in: $0).utf8)) }
        let transcript = try RoomProof.transcript(
            in: BoundedFile.read(session.absolute(file).text, sizeMax: RoomProof.sizeMax))
        if let card, card.signingKey != transcript.proposal.organiser.signingKey {
            throw RoomError(
                .signatureInvalid, .nobody,
                "the room was not made with this contact card; a new recovery phrase changes a card, so try the earlier one"
            )
        }
        for receipt in receipts { try transcript.require(receipt) }
        var report = try RoomResultReport(transcript)
        report.receiptsChecked = receipts.count
        session.output.result(
            report, data: isCSV ? report.csv : "the proof is valid\n" + SafeText.withoutC1(report.text))
        if card == nil {
            session.output.note("anybody can make a room: compare the organiser's words, or add --organiser CARD")
        }
    }
}

extension Session {
    fileprivate func requireOneFormat(isCSV: Bool) throws(Failure) {
        if isCSV, options.json { throw Failure(.usage, "--csv cannot be combined with --json", hint: "choose one") }
    }
}
