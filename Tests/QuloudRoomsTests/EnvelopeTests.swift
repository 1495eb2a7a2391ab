import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct EnvelopeTests {
    private let (ada, mia): (Member, Member)
    private let time = ManualTime()
    private let address = ReturnAddress("_INBOX.test")
    private let replyKey: X25519.KeyPair
    private let step = RoomStep.state(room: SHA256.hash([1]))

    init() throws {
        (ada, mia) = (try Member("ada", node: 1, owner: 1), try Member("mia-of-the-north", node: 2, owner: 2))
        replyKey = try X25519.KeyPair.generate()
    }

    private func request(for node: Member? = nil, sealedTo reader: Member? = nil, signedBy signer: Member? = nil) throws
        -> [UInt8]
    {
        let context = RequestContext(
            node: (node ?? ada).id, returnAddress: address, nonce: RandomSource.bytes(RequestContext.nonceCount),
            issued: time.now, expires: time.now.advanced(by: .seconds(60)))
        return try StepRequest(step, from: mia.card, replyKey: replyKey.publicKey, context)
            .sealed(as: .room, to: (reader ?? ada).id, by: (signer ?? mia).keys)
    }

    @Test func aRequestIsTakenOnceByItsNodeAndAsItsKind() async throws {
        let node = RoomExtension(.init(ada.node, time: time, engine: FixedEngine(answer: []), evaluatesFor: []))
        let router = RequestRouter(as: ada.node, time: time) { _ in }
        func ask(_ request: [UInt8], as kind: QuestionKind = .room) async throws -> [UInt8]? {
            let question = Question(kind: kind, request: request, returnAddress: address, sender: mia.id)
            return try await node.requestHandlers[kind]?(question, router, nil)
        }
        let (good, late) = (try request(), try request())
        await #expect(throws: MessageError.self) { try await ask(good, as: .table) }
        await #expect(throws: MessageError.self) { try await ask(request(sealedTo: mia)) }
        await #expect(throws: MessageError.misdirected) { try await ask(request(for: mia)) }
        await #expect(throws: MessageError.badSignature) { try await ask(request(signedBy: ada)) }
        let answer = try #require(try await ask(good))
        #expect(try StepAnswer(opening: answer, with: replyKey, request: SHA256.hash(good), from: ada.id) == .pending)
        await #expect(throws: MessageError.replayed) { try await ask(good) }
        time.advance(by: .seconds(86_400))
        await #expect(throws: MessageError.expired) { try await ask(late) }
    }

    @Test func anAnswerOpensOnlyForItsRequestAndNothingIsReadableOnTheWire() throws {
        let (request, answer) = (try request(), StepAnswer("a planted reply"))
        let hash = SHA256.hash(request)
        let sealed = try answer.sealed(to: replyKey.publicKey, request: hash, by: ada.node)
        #expect(try StepAnswer(opening: sealed, with: replyKey, request: hash, from: ada.id) == answer)
        for (key, hash, node) in [
            (replyKey, Bytes32(), ada.id), (replyKey, hash, mia.id), (try .generate(), hash, ada.id),
        ] {
            #expect(throws: (any Error).self) { try StepAnswer(opening: sealed, with: key, request: hash, from: node) }
        }
        for secret in [Array(mia.name.utf8), mia.card.signingKey.bytes, step.encoded, Array("planted".utf8)] {
            #expect((request + sealed).firstRange(of: secret) == nil)
        }
    }
}
