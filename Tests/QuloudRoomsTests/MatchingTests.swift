import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct MatchingTests {
    @Test func aThousandRandomCasesMatchAsInPlainText() async throws {
        let schema = [2, 3, 4].map { count in Attribute("a\(count)", (0..<count).map { "v\($0)" }) }
        try await Survey.with(.enrolling, plan: { plan, _ in (plan.terms.schema, plan.criteria) = (schema, []) }) {
            room, village in
            var (random, matches) = (SplitMix(37), 0)
            let transcript = try await room.transcript
            for _ in 0..<25 {
                let (chosen, secret) = (
                    schema.map { Int.random(in: $0.values.indices, using: &random) }, Scalar.random()
                )
                let enrolment = transcript.enrolment(
                    of: village.mia.card, at: village.mia.id, declaring: Survey.north, chosen: chosen.map { [$0] },
                    version: 1, secret: secret, seed: SecretBytes(random: 32))
                var enrolled = transcript
                try enrolled.add(.enrolment(Signed(enrolment, by: village.mia.keys)))
                try await enrolled.add(enrolled.entering(.open, by: room.plan.key))
                for _ in 0..<40 {
                    let allowed = schema.map { $0.values.filter { _ in Int.random(in: 0..<3, using: &random) > 0 } }
                    let criteria = zip(schema, allowed).filter { !$1.isEmpty }.map { Attribute($0.name, $1) }
                    let fits = zip(allowed, chosen).allSatisfy { $0.isEmpty || $0.contains("v\($1)") }
                    var open = enrolled
                    open.apply(
                        .reveal(criteria: Salted(criteria, salt: Bytes32()), questions: Salted([], salt: Bytes32())))
                    let match = open.match(of: enrolment, criteria, secret: secret, seed: seed(1))
                    let found = try await refusal { try open.check(.match(Signed(match, by: village.mia.keys))) }
                    #expect(
                        found == (fits ? nil : .notMatched) && open.fits(enrolment, criteria, secret: secret) == fits)
                    if fits { matches += 1 }
                }
            }
            #expect((100...900).contains(matches))
        }
    }

    @Test func emptyDoubledAndOutOfRangeProfilesAreRefused() async throws {
        try await Survey.with(.enrolling) { room, village in
            for chosen in [[], [[]], [[0, 1]], [[0, 0]], [[3]], [[Int](repeating: 0, count: 255)]] {
                let enrolment = try await room.enrolment(of: village.eve, chosen)
                #expect(await room.send(enrolment, from: village.eve) == .profileMalformed, "\(chosen)")
            }
            var keyless = try await room.enrolment(of: village.eve)
            keyless.key = Bytes32()
            keyless.profile.bytes = Choices(schema: Survey.plan.terms.schema)
                .encrypt([[0]], to: .identity, context: keyless.context, seed: seed(1))
            #expect(await room.send(keyless, from: village.eve) == .profileMalformed)
            var copied = try await room.enrolment(of: village.mia)
            (copied.card, copied.member) = (village.eve.card, village.eve.id)
            #expect(await room.send(copied, from: village.eve) == .profileMalformed)
            #expect(try await room.transcript.seats.isEmpty)
        }
    }

    /// The values 1, 1 and -1 add up to 1, and pass criteria that exclude the last together with another.
    @Test func oversizedValuesThatAddUpToOneAreRefused() async throws {
        try await Survey.with(.enrolling) { room, village in
            var enrolment = try await room.enrolment(of: village.eve)
            let key = try #require(Element(validating: enrolment.key.bytes))
            func profile(_ values: [Element]) throws -> Blob {
                var (bytes, sum, total) = ([UInt8](), ElGamal.Ciphertext.zero, try Scalar(canonical: Bytes32()))
                for (position, value) in values.enumerated() {
                    let secret = Scalar.random()
                    let parts = [Element.base(times: secret), key.times(secret) + value].flatMap(\.encoded.bytes)
                    let cipher = try #require(ElGamal.Ciphertext(encoded: parts[...]))
                    let context = enrolment.context + 0.encoded + position.encoded
                    bytes += parts
                    bytes += OneOfProof.prove(
                        cipher.isBit(under: key), true: value == .identity ? 0 : 1, secret: secret, context: context,
                        hedge: seed(1))
                    (sum, total) = (sum + cipher, total.adding(secret))
                }
                let context = enrolment.context + 0.encoded + values.count.encoded
                bytes += OneOfProof.prove(
                    [sum.isBit(under: key)[1]], true: 0, secret: total, context: context, hedge: seed(1))
                return Blob(bytes)
            }
            enrolment.profile = try profile([.generator, .generator, .identity - .generator])
            #expect(await room.send(enrolment, from: village.eve) == .profileMalformed)
            enrolment.profile = try profile([.identity, .generator, .identity])
            #expect(await room.send(enrolment, from: village.eve) == nil)
        }
    }

    @Test(.needsEngine) func aBFVCiphertextNeverPassesUnknownCriteria() async throws {
        try await Survey.with(.enrolling) { room, village in
            var enrolment = try await room.enrolment(of: village.eve)
            let (cipher, size) = (try await craftedCiphertext(), enrolment.profile.bytes.count)
            for bytes in [cipher.bytes, Array(cipher.bytes.prefix(size)), Array(cipher.bytes.suffix(size))] {
                enrolment.profile.bytes = bytes
                #expect(await room.send(enrolment, from: village.eve) == .profileMalformed)
            }
            for member in [village.mia, village.noa] { try await room.join(member) }
            try await room.organiser.open(room.id)
            let match = try await room.transcript.match(
                of: enrolment, Survey.plan.criteria, secret: Scalar(from: seed(9), 0), seed: seed(1))
            let step = RoomStep.match(room: room.id, Signed(match, by: village.eve.keys))
            #expect(await room.send(step, from: village.eve) == .notMatched)
        }
    }

    @Test func decliningAndNotFittingLookTheSame() async throws {
        try await Survey.with(.enrolling) { room, village in
            try await room.join(village.mia, heating: "gas")
            try await room.join(village.noa, heating: "wood")
            try await room.organiser.open(room.id)
            var steps: [[RoomStep?]] = []
            for member in [village.mia, village.noa] {
                village.traffic.value = []
                _ = try await refusal { try await Respondent(village[member]).consider(room.state(member)) }
                steps.append(village.traffic.value.map { $0.step as? RoomStep })
            }
            #expect(steps == [[.state(room: room.id)], [.state(room: room.id)]])
            #expect(
                await room.send(try await room.ballot(of: village.noa, Survey.no), from: village.noa) == .notMatched)
            #expect(await room.send(.transcript(room: room.id, from: 0), from: village.noa) == .notMatched)
        }
    }
}
