import Foundation
import QuloudCore
import QuloudCrypto
import QuloudForeignBytes
import QuloudSharing
import QuloudSystem
import Testing

@testable import QuloudRooms

/// Writes a file of Vectors that is not there yet. The test fails then, until released.sha256 pins the file.
func vector(_ name: String, make: () async throws -> [UInt8]) async throws -> [UInt8] {
    let file = URL(filePath: testsFolder + "/QuloudRoomsTests/Vectors/" + name)
    if !FileManager.default.fileExists(atPath: file.path) {
        try await Data(make()).write(to: file)
        Issue.record("\(name) was missing, and has been written")
    }
    return Array(try Data(contentsOf: file))
}

@Suite struct VectorTests {
    private typealias Vectors = [String: [String: String]]

    private func hex(_ secret: Scalar) -> String { Hex.encode(secret.secret.logged.bytes) }
    private func hex(_ secret: SecretBytes) -> String { Hex.encode(secret.logged.bytes) }
    private func list(_ numbers: [Int]) -> String { numbers.map(String.init).joined(separator: " ") }

    private func computed() throws -> Vectors {
        let room = try SampleRoom.shared()
        let (enrolment, tallyKey, ballot) = (room.enrolment.value, room.tallyKey.value, room.ballot.value)
        let (key, randomness) = (Element.base(times: Scalar(from: seed(20), 0)), Scalar(from: seed(21), 0))
        let cipher = ElGamal.Ciphertext(1, to: key, randomness: randomness)
        let proof = OneOfProof.prove(
            cipher.isBit(under: key), true: 1, secret: randomness, context: Array("context".utf8), hedge: seed(22))
        let pin = PINChallenge(seed: SHA256.hash([3]))
        let (definition, card, hedge) = (enrolment.definition.hex, enrolment.card.signingKey.hex, hex(seed(12)))
        return [
            "one_of": [
                "key": key.encoded.hex, "number": "1", "randomness": hex(randomness), "hedge": hex(seed(22)),
                "context": Hex.encode("context".utf8), "ciphertext": Hex.encode(cipher.encoded),
                "proof": Hex.encode(proof),
            ],
            "profile": [
                "definition": definition, "card": card, "version": "1", "secret": hex(room.profileSecret),
                "key": enrolment.key.hex, "bits": "1 0", "seed": hex(seed(13)),
                "context": Hex.encode(enrolment.context),
                "choices": Hex.encode(enrolment.profile.bytes),
            ],
            "match": [
                "enrolment": enrolment.digest.hex, "excluded": "1", "seed": hex(seed(14)),
                "context": Hex.encode(room.match.value.context), "proof": Hex.encode(room.match.value.proof.bytes),
            ],
            "tally_key": [
                "room": tallyKey.room.hex, "node": tallyKey.node.value.hex, "card": tallyKey.card.signingKey.hex,
                "secret": hex(room.tallierSecret), "hedge": hedge, "key": tallyKey.key.hex,
                "proof": Hex.encode(tallyKey.possession.bytes),
            ],
            "ballot": [
                "bits": "0 1", "seed": hex(seed(15)), "context": Hex.encode(ballot.context),
                "choices": Hex.encode(ballot.content.bytes),
            ],
            "tally_share": [
                "closing": try #require(room.transcript.closing).hex, "hedge": hedge,
                "parts": Hex.encode(room.share.parts.bytes), "counts": list(try room.transcript.counts()[0]),
            ],
            "pin": [
                "seed": pin.seed.hex, "commitment": pin.commitment.hex, "factor": "\(pin.factor)",
                "offsets": list(pin.offsets), "randomness": Hex.encode(pin.randomness), "pin": "4711",
                "expected": list(pin.expected(for: 4711)), "salt": SHA256.hash([4]).hex,
                "answer_commitment": Salted(pin.expected(for: 4711), salt: SHA256.hash([4])).commitment.hex,
            ],
            "files": [
                "proof": room.proof, "receipt": RoomProof.text(of: room.receipt), "head": room.transcript.head.hex,
            ],
        ]
    }

    @Test func theVectorsAreWhatThisReleaseComputes() async throws {
        let computed = try computed()
        let file = try await vector("rooms.json") {
            let encoder = JSONEncoder()
            encoder.outputFormatting = [.prettyPrinted, .sortedKeys, .withoutEscapingSlashes]
            return try encoder.encode(computed) + [0x0A]
        }
        let stored = try JSONDecoder().decode(Vectors.self, from: Data(file))
        for section in Set(stored.keys).union(computed.keys) {
            #expect(stored[section] == computed[section], "\(section)")
        }

        let transcript = try RoomProof.transcript(in: Array(try #require(stored["files"]?["proof"]).utf8))
        try transcript.require(RoomProof.receipt(in: Array(try #require(stored["files"]?["receipt"]).utf8)))
        #expect(try transcript.counts() == [[0, 1]])
    }

    @Test func theVectorsFollowFromTheFormulasAlone() async throws {
        var run = ConfinedRun("/usr/bin/python3", ["-I", "-B", testsFolder + "/QuloudRoomsTests/check_vectors.py"])
        run.timeout = .seconds(600)
        let outcome = try await run.run()
        #expect(outcome.isSuccess, "\(outcome.errors)")
    }
}
