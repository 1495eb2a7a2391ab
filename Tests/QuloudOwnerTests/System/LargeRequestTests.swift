import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudRuntime
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// More chunks than one request may name, and more snapshots than one head can point to.
    @Suite struct LargeRequestTests {
        private static func tinyChunks(_ settings: inout OwnerSettings) {
            settings.chunkSizes = ChunkSizes(least: 512, average: 1024, most: 2048, bundled: 256)
            (settings.quorum, settings.guardFor) = (1, .zero)
        }

        @Test func sendersPage() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner(edit: Self.tinyChunks)
                owner.tree.write("/home/file", testBytes(1_300_000))
                try await owner.backup()
                let chunks = try await owner.handles(of: holders[0].holdings().map(\.chunk))
                try #require(chunks.count > 1024)
                let (requests, node) = (NodeRequests(owner.context), holders[0].id)
                #expect(try await Locator(owner.context).ask(node, for: chunks).count == chunks.count)
                #expect(
                    try await Locator(owner.context).find(chunks, within: .seconds(5)).receipts.count == chunks.count)
                #expect(try await requests.release(chunks, at: node).count == chunks.count)
                #expect(try await holders[0].holdings().allSatisfy { $0.state == .trashed })
                #expect(try await requests.renew(chunks, at: node).count { $0.standing != nil } == chunks.count)
            }
        }

        @Test func silenceIsNoAnswerToALocation() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/file", testBytes(1000))
                try await owner.backup()
                let chunks = try await owner.handles(of: holders[0].holdings().map(\.chunk))
                holders[0].cheat.withLock { $0 = { _, _ in nil } }
                await #expect(throws: FabricError.self) {
                    try await StoreCopies(owner.context).find(chunks, at: holders[0].id)
                }
            }
        }

        @Test func anOversizedRequestIsRefusedByBothSides() async throws {
            try await World.with(holders: 1) { world, holders in
                world.expectOversizedRequests()
                let context = try world.owner().context
                let claim = try context.keys.ownership.keys(of: .numbered(0))
                @Sendable func locate(_ count: UInt64, _ head: RequestContext) throws -> [UInt8] {
                    let chunks = (0..<count).map { ChunkID.numbered($0) }
                    return try OwnershipRequest(.locate(answerTo: .numbered(1)), context: head, chunks: chunks)
                        .signed(with: { _ in claim }, entropy: context.entropy)
                }
                let node = holders[0].id
                let unsent = await #expect(throws: FabricError.self) {
                    try await context.peers.ask(node, .locate, timeout: .seconds(3600)) {
                        try locate(257, $0)
                    } accept: { _, _ in
                        true
                    }
                }
                #expect(unsent == .oversizedRequest)
                let refusal = await #expect(throws: FabricError.self) {
                    try await context.peers.ask(node, .locate, timeout: .seconds(3600)) { head in
                        var bytes = try locate(256, head)
                        bytes[bytes.count - 256 * 96 - 1] += 1
                        return bytes
                    } accept: { _, _ in
                        true
                    }
                }
                #expect(refusal == FabricError(.nobody, "node \(node.short) refused a locate request as too large"))
                #expect(holders[0].context.counters.values.dropped["oversized"] == 2)
            }
        }

        @Test func aHolderThatRefusesEveryChallengeDoesNotEndTheAudit() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                try await owner.backup()
                let keys = holders[0].keys
                holders[0].cheat.withLock {
                    $0 = { question, honest in
                        guard question.kind == .prove else { return await honest(question) }
                        return RequestRefusal.signed(by: keys, request: SHA256.hash(question.request))
                    }
                }
                let result = try await owner.audit()
                #expect(result.silent[keys.id]?.silence.owesProof == true)
                #expect(result.valid == (try await owner.replicaMap().count) * 2)
            }
        }

        @Test func everySurplusCopyOfAnUploadIsDropped() async throws {
            try await World.with(holders: 1) { world, first in
                let owner = try world.owner(edit: Self.tinyChunks)
                owner.tree.write("/home/file", testBytes(400_000))
                try await owner.backup()
                let chunks = try await first[0].holdings().map(\.chunk)
                try #require(chunks.count > 256)
                // Another node won, and the receipts of this one came second.
                let winner = try await world.join(2)
                let node = KnownNode(
                    id: winner.id, agreementKey: winner.keys.agreementKey, label: "", lastSeen: world.time.now)
                let reception = Reception(owner.context)
                try await owner.catalog.record(
                    chunks.map { AcceptedReplica($0, at: node, until: Timestamp(milliseconds: .max), reception) })
                for chunk in chunks { owner.catalog.forget(ReplicaID(chunk, at: first[0].id)) }
                let run = try #require(try await owner.catalog.mailboxes().first)
                let mailbox = OwnerMailbox(record: run, keys: try owner.context.keys.mailbox(number: run.number))
                let placer = Placer(
                    owner.context, to: UploadTarget(peersOf: owner.context), for: .repair, mailbox: mailbox,
                    memoryMax: 1 << 20)
                await placer.dropSurplus([first[0].id: chunks])
                #expect(try await first[0].holdings().allSatisfy { $0.state == .trashed })
            }
        }

        @Test func aSnapshotListOfAnyLengthIsRecoveredAndKept() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { ($0.quorum, $0.guardFor) = (1, .zero) }
                owner.tree.write("/home/file", testBytes(1000))
                let first = try await owner.backup().snapshot
                // Long paths fill the list with far fewer records than objects would.
                let copies = (2...620).map { number in
                    Snapshot(
                        id: .numbered(number), number: number, createdAt: first.createdAt, label: "", host: "",
                        base: Array("/\(number)".utf8) + [UInt8](repeating: 0x61, count: 60_000), roots: first.roots,
                        manifest: first.manifest, files: 1, directories: 1, bytes: 1000, problems: 0)
                }
                let head = try #require(try await owner.catalog.head())
                try await owner.catalog.replace(
                    snapshots: [first] + copies, unlearnt: [], head: head, history: [], custody: nil)
                let last = try await owner.backup().snapshot
                #expect(try owner.context.keys.content(of: #require(try await owner.catalog.head())).isIndexed)
                _ = try await owner.prune()
                _ = try await owner.release()
                owner.pass(.seconds(9 * 86_400))

                let next = try world.owner { $0.quorum = 1 }
                let found = try await next.recover()
                #expect(found.snapshots.count == 621 && found.missingChunks == 0)
                #expect(try await next.context.historyChunks().count > HeadContent.chunksMax)
                #expect(try await next.restore(last) == owner.original)
            }
        }
    }
}

extension Placer {
    fileprivate func dropSurplus(_ copies: [NodeID: [ChunkID]]) async {
        surplus = copies
        await dropSurplus()
    }
}
