import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudRooms

/// Decrypts to the secret key, whichever that is.
func craftedCiphertext() async throws -> Blob {
    var run = ConfinedRun(
        try #require(RealEngine.folder) + "/bin/python", ["-I", "-B", testsFolder + "/BFV/crafted.py"])
    run.timeout = .seconds(600)
    let outcome = try await run.run()
    try #require(outcome.isSuccess)
    return Blob(outcome.output)
}

@Suite(.needsEngine) struct PINTests {
    private func withRoom(_ body: (Survey, Village) async throws -> Void) async throws {
        try await Survey.with(.enrolling, plan: { plan, _ in plan.terms.needsPIN = true }, body)
    }

    @Test func keysAreMadeOnDemandAndOnlyTheirOwnerIsAdmitted() async throws {
        try await withRoom { room, village in
            let (mia, eve) = (village.mia, village.eve)
            try await room.join(mia)
            let keys = try await KeyKeeper(village[mia]).all()
            #expect(keys.map(\.parameters) == [.pin])

            // Eve publishes Mia's key, and has another secret key.
            var swapped = try await KeyKeeper(village[eve]).keys(.pin)
            (swapped.key, swapped.sample) = (keys[0].key, keys[0].sample)
            eve.logs.change { $0[KeyKeeper.log] = [swapped.encoded] }
            #expect(try await refusal { try await KeyKeeper(village[eve]).check(swapped) } == .keyDoesNotFit)
            #expect(try await refusal { try await room.join(eve) } == .pinWrong)

            // The seed is known to her by now, and comes too late.
            let session = try village.ada.memory.value.challenges.change(
                SHA256.hash(parts: room.id, eve.card.signingKey), of: eve.id, now: village.time.uptime
            ) { $0 }
            let late = Salted(try #require(session.map { $0.challenge.expected(for: $0.pin) }), salt: Bytes32())
            let enrolment = Signed(try await room.enrolment(of: eve), by: eve.keys)
            #expect(await room.send(.pin(room: room.id, .commit(late.commitment)), from: eve) == .wrongState)
            for pin in [late, nil] {
                #expect(await room.send(.join(room: room.id, enrolment, pin: pin), from: eve) == .pinWrong)
            }
            #expect(try await Array(room.transcript.seats.keys) == [mia.card.signingKey])
        }
    }

    @Test func aCraftedCiphertextGetsOnlyTheCommitment() async throws {
        try await withRoom { room, village in
            let (crafted, keys) = (try await craftedCiphertext(), try await KeyKeeper(village[village.mia]).keys(.pin))
            let leak = try await RealEngine.bfv.decrypt([crafted], with: keys)[0]
            #expect(leak.budget > 0 && Set(leak.slots).count > 1000, "the ciphertext does reveal the key")
            // One that cannot be decrypted must get the same messages.
            for cipher in [crafted, Blob([1, 2, 3])] {
                village.ada.conduct.value = { step, honest in
                    if case .pin(_, .encrypted)? = step as? RoomStep { StepAnswer(cipher) } else { await honest(step) }
                }
                #expect(try await refusal { try await room.join(village.mia) } == .challengeDishonest)
                guard case .pin(_, .commit(let commitment))? = village.traffic.value.last?.step as? RoomStep else {
                    Issue.record("the commitment is not the last message")
                    continue
                }
                #expect(commitment != Salted(Array(leak.slots.prefix(8)), salt: Bytes32()).commitment)
            }
        }
    }

    @Test func aSeedThatWasNotCommittedToIsRefused() async throws {
        try await withRoom { room, village throws in
            village.ada.falsify(PINOffer.self) { $0.commitment = Bytes32() }
            #expect(try await refusal { try await room.join(village.mia) } == .challengeDishonest)
        }
    }

    @Test func anotherBuildOfTheEngineIsNotTakenForCheating() async throws {
        try await withRoom { room, village in
            village.ada.engine.value = FixedEngine(answer: EngineFrame.encode([Array("ok".utf8), Bytes32().bytes, []]))
            let key = Signed(PublishedKey(key: Blob([]), sample: Blob([])), by: village.mia.keys)
            let step = RoomStep.pin(room: room.id, .begin(key, engine: try await RealEngine.bfv.selfTest().digest))
            #expect(await room.send(step, from: village.mia) == .engineMismatch)
        }
    }
}
