import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder
@testable import QuloudOwner

extension SystemTests {
    /// Nodes of other versions in one fabric.
    @Suite struct VersionTests {
        private static let later = NodeProfile(version: "9.0.0", protocols: 7...9, features: ["rooms"])

        private func holder(_ id: NodeID, of owner: TestOwner) async throws -> NodeSummary {
            try #require(try await owner.catalog.summary().byNode.first { $0.node.id == id })
        }

        @Test func aHolderOfAnotherProtocolIsNeitherSilentNorCounted() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { ($0.quorum, $0.grace) = (1, .seconds(3600)) }
                owner.tree.write("/home/file", testBytes(1000))
                let snapshot = try await owner.backup().snapshot
                let keys = holders[0].keys
                holders[0].cheat.withLock {
                    $0 = { question, _ in
                        guard question.kind == .hello else { return nil }
                        return Hello(node: keys.id, profile: Self.later)
                            .signed(by: keys.identity, request: SHA256.hash(question.request))
                    }
                }
                for _ in 0..<3 {
                    let roll = try await owner.lookAround(after: .seconds(3600))
                    #expect(roll.incompatible == [keys.id] && roll.silent.isEmpty && roll.givenUp.isEmpty)
                }
                #expect(try await owner.audit().givenUp == 0)
                let summary = try await holder(keys.id, of: owner)
                #expect(summary.profile == Self.later && summary.silence == Silence() && summary.replicas.lost == 0)
                #expect(try await RestoreSurvey(owner.context).counter.holders.offline == [keys.id])

                holders[0].cheat.withLock { $0 = nil }
                _ = try await owner.lookAround(after: .seconds(600))
                #expect(try await holder(keys.id, of: owner).profile == .own)
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        @Test func aHolderThatIgnoresTheQuestionHasTheBaseFeatures() async throws {
            try await World.with(holders: 1) { world, holders in
                holders[0].cheat.withLock {
                    $0 = { question, honest in question.kind == .hello ? nil : await honest(question) }
                }
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/file", testBytes(1000))
                #expect(try await owner.backup().isProtected)
                let summary = try await holder(holders[0].id, of: owner)
                #expect(summary.profile?.features == [] && !summary.isIncompatible)
            }
        }

        @Test func aRefusalGoesOnlyToAnOwnerThatUnderstandsIt() async throws {
            try await World.with(holders: 1) { world, holders in
                let (member, context) = (NodeID.numbered(9), holders[0].context)
                let mailbox = MailboxID(try Fixture.owner().mailbox(number: 1).publicKey)
                func refusalsSent() async -> Int {
                    await AcceptChunks(context).refuse([(Postbox(member, mailbox), .numbered(1))])
                    return world.crossings.value.count { $0.kind == .receipts }
                }
                #expect(await refusalsSent() == 0)
                context.owners.note(.own, of: member)
                #expect(await refusalsSent() == 1)
            }
        }

        @Test func aRecordOfALaterVersionIsKeptAndStopsPruning() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/file", testBytes(1000))
                let entry = CustodyEntry(.extended(name: "rooms", content: [1, 2]), at: owner.time.now)
                try await owner.catalog.propose([entry])
                await #expect(throws: PruneError.unknownRecord("rooms")) { try await owner.prune() }
                let snapshot = try await owner.backup().snapshot
                let recovered = try world.owner { $0.quorum = 1 }
                _ = try await recovered.recover()
                #expect(try await recovered.restore(snapshot) == owner.original)
                await #expect(throws: PruneError.unknownRecord("rooms")) { try await recovered.prune() }
            }
        }

        @Test func unknownFieldsAreSkippedAndUnknownKindsNeedANewerVersion() throws {
            var writer = WireWriter()
            writer.put(short: "0.4.0".utf8)
            for number: UInt16 in [2, 3, 2, 999] { writer.put(number) }
            writer.put(long: [0xFF, 0])
            writer.put(UInt16(1))
            writer.put(long: "rooms".utf8)
            var reader = WireReader(writer.bytes)
            #expect(
                try NodeProfile(from: &reader) == NodeProfile(version: "0.4.0", protocols: 2...3, features: ["rooms"]))
            #expect(throws: WireError.newerVersion(77)) {
                try CustodyEntry(encoded: [77] + [UInt8](repeating: 0, count: 8))
            }
            #expect(throws: WireError.newerVersion(77)) { try ManifestRecord.decode([77]) }
            #expect(ManifestError(WireError.newerVersion(2)).failure.message.contains("requires a newer version"))
        }
    }
}
