import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// Which kind of proof an audit asks for.
    @Suite struct ProofChoiceTests {
        /// The body also gets the number of chunks, which is larger than a sample of new replicas.
        private func withBackup(_ body: (World, [TestHolder], TestOwner, Int) async throws -> Void) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner {
                    $0.chunkSizes = ChunkSizes(least: 16 << 10, average: 64 << 10, most: 256 << 10, bundled: 1024)
                }
                for file in 0..<12 { owner.tree.write("/home/\(file)", testBytes(18_000, seed: UInt64(file + 1))) }
                try await owner.backup()
                try await body(world, holders, owner, try await owner.replicaMap().count)
            }
        }

        @Test func theSourceIsEncryptedOnlyForSamplesAndOnRequest() async throws {
            try await withBackup { _, _, owner, chunks in
                let first = try await owner.audit()
                #expect(first.valid == 3 * chunks && first.bySums + first.byChunkProof == first.valid)
                #expect(first.fromSource == ProofRule.newSampleSize && first.byChunkProof == 3 * first.fromSource)
                let second = try await owner.audit()
                #expect(second.valid == 3 * chunks && second.bySums == second.valid && second.fromSource == 0)
                let sample = try await owner.audit(.sample(5))
                #expect(sample.byChunkProof == sample.valid && sample.bySums == 0)
                let all = try await Audit(owner.context, tree: owner.tree, fromSource: true) { _ in }
                    .run(.all(on: nil))
                #expect(all.valid == 3 * chunks && all.byChunkProof == all.valid && all.fromSource == chunks)
            }
        }

        /// The holder has every byte, so its wrong sums cost it nothing.
        @Test func wrongSumsAreNarrowedDownAgainstTheSource() async throws {
            try await withBackup { _, holders, owner, chunks in
                _ = try await owner.audit()
                let keys = holders[0].keys
                holders[0].cheat.withLock { cheat in
                    cheat = { question, honest in
                        guard let request = try? ProofRequest.parse(question.request).request, request.wantsSums else {
                            return await honest(question)
                        }
                        let answer = ProofAnswer.proof(Bytes32(), Standing(leaseUntil: .distant))
                        return ProofResponse(
                            node: keys.id, time: request.context.issued, answers: request.chunks.map { _ in answer },
                            sums: request.emptySums
                        ).signed(by: keys.identity, request: SHA256.hash(question.request))
                    }
                }
                let audit = try await owner.audit()
                #expect(audit.lost.isEmpty && audit.valid == 3 * chunks)
                #expect(audit.byChunkProof == chunks && audit.bySums == 2 * chunks)
            }
        }

        /// The broker goes away after the liveness check, and one holder has no link.
        @Test func aHolderOutOfReachIsNeitherWaitedForNorJudged() async throws {
            try await withBackup { _, holders, owner, chunks in
                owner.pass(.seconds(60))
                let node = holders[0].id
                let before = try await owner.catalog.replicas(after: nil, on: node, limit: 100)

                var policy = RequestPolicy()
                policy.goesOnWithStores = true
                let context = OwnerContext(
                    keys: owner.context.keys, catalog: owner.catalog,
                    fabric: ChallengesCutOff(base: owner.connection, node: node),
                    time: owner.context.time, entropy: owner.context.entropy, settings: owner.context.settings,
                    ownNode: nil
                ).with(policy)
                let audit = try await Audit(context, tree: owner.tree) { _ in }.run(.all(on: nil))
                #expect(audit.unasked == [node: chunks] && audit.wasBrokerAway)
                #expect(audit.challenged == 2 * chunks && audit.valid == 2 * chunks)
                #expect(audit.silent.isEmpty && audit.suspect.isEmpty && audit.lost.isEmpty)
                #expect(try await owner.catalog.replicas(after: nil, on: node, limit: 100) == before)
                #expect(try await owner.catalog.silences().isEmpty)

                #expect(try await owner.catalog.lastAudit()?.suspect == chunks)
            }
        }
    }
}

extension TestOwner {
    func auditFromSource() async throws -> AuditResult {
        try await Audit(context, tree: tree, fromSource: true) { _ in }.run(.all(on: nil))
    }
}

extension ProofRequest {
    /// What a response needs to be well-formed. They are right only if it proves no chunk.
    var emptySums: ProofSums? { wantsSums ? ProofSums() : nil }
}

/// A fabric that refuses challenges to one node for want of a broker.
private struct ChallengesCutOff: Relay {
    let base: any Relay
    let node: NodeID

    func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        if node == self.node, kind == .prove { throw FabricError(.unreachable, "the broker is away") }
        return try await base.ask(node, kind, timeout: timeout, request: request, accept: accept)
    }

    func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try await base.askAll(kind, patience: patience, limit: limit, request: request, accept: accept)
    }

    func open(_ mailbox: MailboxID) async throws(FabricError) { try await base.open(mailbox) }
    func close(_ mailbox: MailboxID) async { await base.close(mailbox) }
    func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        try await base.publish(sealed, as: chunk, in: mailbox)
    }
    func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        try await base.has(chunk, in: mailbox)
    }
    func free(_ chunks: [ChunkID], in mailbox: MailboxID) async { await base.free(chunks, in: mailbox) }
    func publish(_ tickets: [Ticket]) async throws(FabricError) { try await base.publish(tickets) }
    func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        try await base.receipts(in: mailbox, limit: limit, wait: wait)
    }
    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await base.settle(deliveries, settlement)
    }
    func brokerTime() async throws(FabricError) -> Timestamp { try await base.brokerTime() }
}
