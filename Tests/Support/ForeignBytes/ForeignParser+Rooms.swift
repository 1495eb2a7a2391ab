import QuloudCore
import QuloudCrypto
import QuloudRooms
import QuloudSharing

/// What hosts, talliers, respondents, evaluators and the BFV engine say, and the logs and proofs of rooms.
extension ForeignParser {
    static let rooms = [
        roomStep, tableStep, stepRequest, stepAnswer, roomView, transcriptPage, roomRecord, roomProof, roomReceipt,
        choices, sealedAnswers, roomEntry, profile, bfvKeys, tableEntry, engineFrame,
    ]

    private static let (name, blob) = (ForeignKeys.requestHash, Blob([1, 2, 3]))

    /// For a value that is only read. The reader itself refuses a second encoding.
    private static func wire<Value: WireValue>(_ name: String, _ samples: @escaping @Sendable () throws -> [Value])
        -> ForeignParser
    {
        ForeignParser(name) {
            try samples().map(\.encoded)
        } parse: {
            .canonical(try Value(encoded: $0).encoded, $0)
        }
    }

    private static let roomStep = wire("room-step") { () -> [RoomStep] in
        let room = try SampleRoom.shared()
        let key = Signed(PublishedKey(key: blob, sample: blob), by: try ForeignKeys.all().owner.contact)
        return [
            .list, .state(room: name), .tallyKey(room.tallyKey), .pin(room: name, .begin(key, engine: name)),
            .pin(room: name, .encrypted(blob)), .pin(room: name, .commit(name)),
            .join(room: name, room.enrolment, pin: Salted([1, 2], salt: name)), .match(room: name, room.match),
            .ballot(room: name, room.ballot), .transcript(room: name, from: 7),
        ] + room.transcript.statements.filter { $0.key == .closed }.map { .decrypt($0.value, room.host) }
    }

    private static let tableStep = wire("table-step") { () -> [TableStep] in
        [
            .offer(query: name, engine: name, code: blob), .query(query: name, category: 15, blob),
            .result(query: name, keys: ByteRange(offset: 0, count: 9), block: ByteRange(offset: 9, count: 1 << 20)),
            .drop(query: name),
        ]
    }

    private static let stepRequest = ForeignParser("room-request") {
        let keys = try ForeignKeys.all()
        let (card, context) = (keys.owner.contact.card(of: "mia").card, ForeignKeys.context(for: keys.node.id))
        let request = StepRequest(RoomStep.state(room: name), from: card, replyKey: name, context)
        return [request.encoded, try request.sealed(as: .room, to: keys.node.id, by: keys.owner.contact)]
    } parse: { bytes in
        let keys = try ForeignKeys.all()
        if (try? StepRequest(opening: bytes, as: .room, at: keys.node)) != nil { return .taken }
        let sealed = try StepRequest(encoded: bytes).sealed(as: .room, to: keys.node.id, by: keys.owner.contact)
        return .canonical(try StepRequest(opening: sealed, as: .room, at: keys.node).encoded, bytes)
    }

    private static let stepAnswer = ForeignParser("room-answer") {
        let node = try ForeignKeys.all().node
        let answers = [
            StepAnswer(PINOffer(pin: 7, commitment: name)), .refused(RoomError(.pinWrong, .host, "no")), .pending,
        ]
        return answers.map(\.encoded) + [
            try answers[0].sealed(to: X25519.key(of: node.id.value), request: name, by: node)
        ]
    } parse: { bytes in
        let node = try ForeignKeys.all().node
        let key = try X25519.KeyPair(of: node.identity)
        switch try (try? StepAnswer(opening: bytes, with: key, request: name, from: node.id))
            ?? StepAnswer(encoded: bytes)
        {
        case .refused(let error): return .promise(!error.detail.contains("\u{1B}"), "a refusal controls the terminal")
        case .reply(let reply): return .promise(try PINOffer(encoded: reply.bytes).pin < 65_536, "the PIN is too large")
        case .pending: return .taken
        }
    }

    private static let roomView = ForeignParser("room-view") {
        [try SampleRoom.shared().view().encoded]
    } parse: { bytes in
        let (seen, room) = (try SeenRoom(RoomView(encoded: bytes)), try SampleRoom.shared())
        return .promise(
            seen.founding.id == room.transcript.id && seen.view.criteria ?? room.criteria == room.criteria,
            "another definition or other criteria are believed")
    }

    private static let transcriptPage = ForeignParser("room-transcript") {
        [TranscriptPage(Array(try SampleRoom.shared().records.prefix(4)), next: 5).encoded]
    } parse: { bytes in
        let records = try TranscriptPage(encoded: bytes).records
        _ = try Transcript(checking: records)
        return .promise(try SampleRoom.shared().records.starts(with: records), "a changed record is believed")
    }

    /// The sample's transcript after each of its records.
    private static let stages = Result {
        var transcript: Transcript?
        return try SampleRoom.shared().records.compactMap { record in
            try transcript.add(record)
            return transcript
        }
    }

    private static let roomRecord = ForeignParser("room-record") {
        try SampleRoom.shared().records.dropFirst().map(\.encoded)
    } parse: { bytes in
        let (record, records) = (try RoomRecord(encoded: bytes), try SampleRoom.shared().records)
        let places = try zip(stages.get(), records.dropFirst()).filter { $1.encoded.first == bytes.first }
        guard places.contains(where: { (try? $0.0.check(record)) != nil }) else { return .refused }
        return .promise(records.contains(record), "a changed record is believed")
    }

    private static let roomProof = ForeignParser("room-proof") {
        [Array(try SampleRoom.shared().proof.utf8)]
    } parse: { bytes in
        .promise(
            try RoomProof.transcript(in: bytes).head == SampleRoom.shared().transcript.head, "another count is proven")
    }

    private static let roomReceipt = ForeignParser("room-receipt") {
        [Array(RoomProof.text(of: try SampleRoom.shared().receipt).utf8)]
    } parse: { bytes in
        let (receipt, room) = (try RoomProof.receipt(in: bytes), try SampleRoom.shared())
        try room.transcript.require(receipt)
        return .promise(receipt == room.receipt, "another receipt is believed")
    }

    private static let choices = ForeignParser("room-choices") {
        [try SampleRoom.shared().ballot.value.content.bytes]
    } parse: { bytes in
        let room = try SampleRoom.shared()
        var ballot = room.ballot.value
        ballot.content.bytes = bytes
        let signed = Signed(ballot, by: try respondent.get())
        try stages.get()[6].check(.ballot(signed))
        return .promise(ballot == room.ballot.value, "a changed ballot has valid proofs")
    }

    private static let respondent = Result { try OwnerKeys(root: SampleRoom.seed(3)).contact }

    static let sealedQuestions = [
        RoomQuestion("switch", "Switch?", .single, ["yes", "no"]),
        RoomQuestion("why", "Why?", .multiple, ["cost", "noise"]),
        RoomQuestion("remarks", "Anything else?", .text),
    ]

    private static let sealedAnswers = ForeignParser("sealed-answers") {
        [[RoomAnswer([1]), RoomAnswer([0, 1]), RoomAnswer(text: "é")].encoded + [0, 0]]
    } parse: { bytes in
        let key = try ForeignKeys.all().node.identity
        var ballot = try SampleRoom.shared().ballot.value
        let domain = Array("quloud/v1/room_answers".utf8)
        var context = WireWriter()
        context.put(short: domain)
        ballot.content.bytes = try HPKE.seal(
            bytes, to: X25519.key(of: key.publicKey), info: context.bytes + ballot.definition.bytes + ballot.card.bytes)
        guard let answers = SealedAnswers.open(ballot, to: sealedQuestions, with: key) else { return .refused }
        return .promise(
            answers.count == 3 && answers[0].choices.count == 1 && answers.flatMap(\.choices).allSatisfy { $0 < 2 },
            "it does not answer the questions")
    }

    private static let roomEntry = wire("room-entry") { () -> [RoomEntry] in
        let room = try SampleRoom.shared()
        return [
            .plan(seed: blob, criteria: room.criteria, questions: room.questions), .record(room.records[0]),
            .seen(try room.view()), .agreed(secret: blob, room.tallyKey), .decrypted(closing: name, room.share),
            .enrolled(secret: blob, chosen: [[0]], room.enrolment), .matched(room.questions),
            .draft([nil, RoomAnswer([1])]), .ballot([RoomAnswer([1])], room.ballot), .receipt(room.receipt),
        ]
    }

    private static let profile = wire("room-profile") { () -> [Profile] in
        var profile = Profile("household")
        (profile.attributes, profile.declared) = ([Attribute("heating", ["gas"])], [Attribute("region", ["north"])])
        return [profile]
    }

    private static let bfvKeys = wire("bfv-keys") {
        [try BFVKeys(encoded: [1, 1] + SampleRoom.joined(blob, blob, blob, blob, name))]
    }

    private static let tableEntry = wire("table-entry") { () -> [TableEntry] in
        var record = TableRecord()
        (record.shape.categories, record.shape.rows, record.code) = (["food", "rent"], 3, blob)
        (record.evaluators, record.parts) = ([NodeID(name)], [ByteRange(offset: 0, count: 9)])
        var counted = record
        counted.counts = [1, 2]
        return [TableEntry("costs", record), TableEntry("costs", counted), TableEntry("costs", nil)]
    }

    private static let engineFrame = ForeignParser("engine-frame") {
        [EngineFrame.encode([Array("ok".utf8), [], [1, 2, 3]])]
    } parse: { bytes in
        .canonical(EngineFrame.encode(try EngineFrame.decode(bytes)), bytes)
    }
}
