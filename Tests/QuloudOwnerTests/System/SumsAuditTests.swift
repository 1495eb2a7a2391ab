import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Audits of what is nowhere at the owner any more.
    @Suite struct SumsAuditTests {
        private static let large = ["/home/large", "/home/copy of large", "/home/small"]

        /// Sums that are made up cost the node what it was asked for, and nobody else anything.
        @Test func madeUpSumsAreFoundOut() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                for path in Self.large { owner.tree.remove(path) }
                let keys = holders[0].keys
                holders[0].cheat.withLock { cheat in
                    cheat = { question, honest in
                        guard question.kind == .prove, let (request, _) = try? ProofRequest.parse(question.request),
                            request.wantsSums
                        else { return await honest(question) }
                        let answers = request.chunks.map { _ in
                            ProofAnswer.proof(Bytes32(), Standing(leaseUntil: .distant))
                        }
                        return ProofResponse(
                            node: keys.id, time: request.context.issued, answers: answers, sums: ProofSums(tag: 7)
                        ).signed(by: keys.identity, request: SHA256.hash(question.request))
                    }
                }
                let audit = try await owner.audit()
                #expect(!audit.lost.isEmpty && audit.lost.allSatisfy { $0.node == holders[0].id })
                for finding in audit.lost {
                    guard case .lost(.refuted, _) = finding.state else {
                        Issue.record("\(finding.state)")
                        continue
                    }
                }
                let sourced = try await owner.auditFromSource()
                #expect(sourced.bySums == 2 * audit.lost.count, "only the chunks without a source are lost")
                #expect(audit.valid == audit.challenged - audit.lost.count)
            }
        }

        /// What is damaged is said, and the sums are over the rest.
        @Test func oneDamagedCopyCostsNoOther() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                for path in Self.large { owner.tree.remove(path) }
                let holding = try #require(try await holders[0].holdings().max { $0.size < $1.size })
                holders[0].blobs.tamper(with: holding.key) { $0[$0.count - 1] ^= 1 }
                let audit = try await owner.audit()
                #expect(audit.lost.map(\.chunk) == [holding.chunk])
            }
        }

        /// Somebody else asks, who has nothing but a card.
        @Test func aCardIsEnoughToAudit() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                let chunks = try await owner.replicaMap().count
                let bytes = Shared<[UInt8]>([])
                let card = Self.token(in: bytes)
                #expect(try await card.write(of: owner.context).chunkCount == chunks)
                let holding = try #require(try await holders[0].holdings().first { $0.state == .stored })
                holders[0].blobs.tamper(with: holding.key) { $0[$0.count - 1] ^= 1 }
                let outcomes = try await CardAudit(card, by: owner.context).run()
                #expect(outcomes.values.reduce(0) { $0 + $1.proved } == 3 * chunks - 1)
                #expect(outcomes.values.flatMap(\.lost) == [holding.chunk] && outcomes[holders[0].id]?.lost.count == 1)
                holders[1].connection.setCut(true)
                let later = try await CardAudit(card, by: owner.context).run()
                #expect(later[holders[1].id]?.open ?? 0 > 0 && later[holders[1].id]?.lost.isEmpty == true)
                let whole = bytes.value
                for damaged in [0, 3, 40, whole.count - 1].map({ Array(whole.prefix($0)) }) + [whole + [0]] {
                    await #expect(throws: WireError.self) {
                        try await Self.token(in: Shared(damaged)).read { _, _ in }
                    }
                }
            }
        }

        /// Its blocks end in the middle of records, as those of a large file do.
        private static func token(in bytes: Shared<[UInt8]>) -> AuditCardFile {
            AuditCardFile { offset, count in
                Array(bytes.value.dropFirst(Int(offset)).prefix(min(count, 1001)))
            } write: { block, offset in
                bytes.withLock {
                    $0.replaceSubrange(Int(offset)..<min($0.count, Int(offset) + block.count), with: block)
                }
            }
        }
    }
}
