import QuloudCrypto
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Two processes with one node key notice each other, and one stops.
    @Suite struct PresenceTests {
        private func claim(_ incarnation: UInt8, since: Int64?) throws -> PresenceClaim {
            PresenceClaim(
                node: .numbered(1), incarnation: try #require(Bytes32([UInt8](repeating: incarnation, count: 32))),
                since: since.map { Timestamp(seconds: $0) })
        }

        @Test func ofTwoExactlyOneGivesWay() throws {
            let all = try [
                claim(1, since: nil), claim(2, since: nil), claim(3, since: 10), claim(4, since: 10),
                claim(5, since: 9),
            ]
            for one in all {
                #expect(!PresenceRule.yields(one, to: one))
                for other in all where other != one {
                    #expect(PresenceRule.yields(one, to: other) != PresenceRule.yields(other, to: one))
                }
            }
            #expect(PresenceRule.yields(all[0], to: all[2]), "whoever serves stays")
            #expect(PresenceRule.yields(all[2], to: all[4]), "whoever was first stays")
            #expect(
                !PresenceRule.yields(
                    try claim(1, since: nil),
                    to: PresenceClaim(node: .numbered(2), incarnation: all[1].incarnation, since: nil)))
        }

        /// A process beside a holder, with its key.
        private func twin(of holder: TestHolder, in world: World) -> (Presence, Task<Void, Never>) {
            let connection = world.fabric.holder(holder.id)
            let context = HolderContext(
                keys: holder.keys, index: InMemoryChunkIndex(), heads: InMemoryChunkIndex(), blobs: InMemoryBlobStore(),
                fabric: connection, time: world.time, entropy: SystemEntropy(), settings: HolderSettings(),
                isOwn: { _ in false }, note: { _ in })
            let presence = Presence(context)
            let answers = AnswerQuestions(context, presence: presence)
            return (presence, Task { try? await answers.run() })
        }

        @Test func theSecondGivesWayAndAnswersNothing() async throws {
            try await World.with(holders: 1) { world, holders in
                let (first, serving) = twin(of: holders[0], in: world)
                #expect(await first.enter() == nil)
                let (second, other) = twin(of: holders[0], in: world)
                let found = await second.enter()
                #expect(found?.since != nil)
                #expect(first.serves && !second.serves)
                // When both are dead, nobody is in the way.
                for task in [serving, other] {
                    task.cancel()
                    await task.value
                }
                let (third, last) = twin(of: holders[0], in: world)
                #expect(await third.enter() == nil)
                last.cancel()
            }
        }

        /// A word that was spoken to somebody else, or by somebody else, stops nobody.
        @Test func onlyAFreshAnswerOfTheSameNodeCounts() throws {
            let keys = try NodeKeys(secret: SecretBytes(random: 32))
            let (request, earlier) = (SHA256.hash([1]), SHA256.hash([2]))
            let claim = PresenceClaim(node: keys.id, incarnation: request, since: Timestamp(seconds: 1))
            let answer = claim.signed(by: keys.identity, request: request)
            #expect(try PresenceClaim.verified(answer, from: keys.id, request: request) == claim)
            #expect(throws: MessageError.badSignature) {
                try PresenceClaim.verified(answer, from: keys.id, request: earlier)
            }
            #expect(throws: MessageError.misdirected) {
                try PresenceClaim.verified(answer, from: .numbered(7), request: request)
            }
            let stranger = try NodeKeys(secret: SecretBytes(random: 32))
            #expect(throws: MessageError.badSignature) {
                try PresenceClaim.verified(
                    claim.signed(by: stranger.identity, request: request), from: keys.id, request: request)
            }
        }
    }
}
