import QuloudBFV
import QuloudCore
import QuloudCrypto
import QuloudRooms
import QuloudSharing
import QuloudSystem

/// Times and sizes of the single steps of rooms and tables. Each time is the median of a few rounds.
final class RoomWork {
    private static let rounds = 5

    private let bfv: BFV
    private var figures: [JSONValue.Field] = []

    /// - Parameter engine: the folder of its virtual environment.
    init(engine: String) { bfv = BFV(BFVProgram(folder: engine, otherwise: engine, timeout: .seconds(300))) }

    func run() async throws -> JSONValue {
        try await room()
        try await pin()
        try await block()
        return .object(figures)
    }

    private func room() async throws {
        var room = try SyntheticRoom(attributes: 15, questions: 1)
        let member = try SyntheticRoom.Member()
        let enrolment = try await time("make a profile of 60 values") { room.enrolment(of: member) }
        try await time("check the profile") { try room.transcript.check(.enrolment(enrolment)) }
        size("the profile", enrolment.value.profile.bytes.count)
        try room.add(.enrolment(enrolment))
        try room.open()
        let match = try await time("make a match") { room.match(of: enrolment.value, by: member) }
        try await time("check the match") { try room.transcript.check(.match(match)) }
        note("bytes of its proof", Double(match.value.proof.bytes.count))
        try room.add(.match(match))
        let ballot = try await time("make a ballot of 5 options") { try room.ballot(of: member, choosing: 0) }
        try await time("check the ballot") { try room.transcript.check(.ballot(ballot)) }
        size("the ballot", ballot.value.content.bytes.count)
    }

    /// The engine starts for each request, and these times include that.
    private func pin() async throws {
        let (keys, challenge) = (try await bfv.keys(.pin), PINChallenge(seed: RandomSource.bytes32()))
        let slots = Array(repeating: 4711, count: PINChallenge.slotCount)
        let pin = try await bfv.encrypt([slots], with: keys)[0]
        try await time("start the engine, and decrypt a PIN") { try await bfv.decrypt([pin], with: keys) }
        let reply = try await time("make a PIN challenge (host, one start)") {
            try await bfv.challenge(challenge, on: pin, under: keys.key)
        }
        try await time("answer it (respondent, three starts)") {
            _ = try await bfv.encrypt([slots], with: keys)
            _ = try await bfv.decrypt([reply], with: keys)
            _ = try await bfv.challenge(challenge, on: pin, under: keys.key)
        }
        size("the encrypted PIN", pin.bytes.count)
        size("the challenge", reply.bytes.count)
        size("the public key", keys.key.bytes.count)
    }

    private func block() async throws {
        let (keys, rows) = (try await bfv.keys(.table), 0..<BFVParameters.table.slots)
        let amounts = rows.map { _ in Int.random(in: 1...1 << 32) }
        let block = try await bfv.encrypt([rows.map { _ in 1 }, amounts], with: keys)
        let query = try await bfv.encrypt([rows.map { $0 % 2 }], with: keys)
        let result = try await time("evaluate one block (one start)") {
            try await bfv.evaluate(query, on: block, relinearisation: keys.relinearisation.bytes)
        }
        note("bits of noise budget left", Double(try await bfv.decrypt([result], with: keys)[0].budget))
        size("the block", block.encoded.count)
        size("the query", query.encoded.count)
        size("the evaluator's keys", keys.relinearisation.bytes.count)
        size("the result", result.bytes.count)
    }

    @discardableResult
    private func time<Value>(_ title: String, _ work: () async throws -> Value) async throws -> Value {
        var (value, times) = (try await work(), [Double]())
        for _ in 0..<Self.rounds {
            let start = ContinuousClock.now
            value = try await work()
            times.append(start.duration(to: .now) / .milliseconds(1))
        }
        note("ms to " + title, times.sorted()[Self.rounds / 2])
        return value
    }

    private func size(_ title: String, _ bytes: Int) { note("kB of " + title, Double(bytes) / 1000) }

    private func note(_ title: String, _ value: Double) { figures.append(.init(title, .number(value))) }
}
