import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

struct ProofRuleTests {
    private let entropy = SeededEntropy(seed: 1)
    private let nodes: [NodeID] = [.numbered(1), .numbered(2), .numbered(3)]

    /// Each of the chunks at each node.
    private func replicas(_ chunks: Range<UInt64>, _ state: ReplicaState) -> [Replica] {
        chunks.flatMap { number in
            nodes.map { node in
                Replica(
                    chunk: .numbered(number), node: node, state: state, since: Fixture.now, provenAt: Fixture.now,
                    nextAudit: Fixture.now, leaseUntil: .distant)
            }
        }
    }

    /// What a routine audit chooses from pages of 20 new chunks, if it expects `counted` at each node.
    private func sample(pages: UInt64, counted: Int) -> Set<ReplicaID> {
        let counts = Dictionary(uniqueKeysWithValues: nodes.map { ($0, counted) })
        var rule = ProofRule(fromSource: false, newReplicas: counts)
        var chosen: Set<ReplicaID> = []
        for page in 0..<pages {
            let some = replicas(page * 20..<(page + 1) * 20, .unproved)
            chosen.formUnion(rule.perChunk(among: some, for: .routine, draw: { entropy.unit() }))
        }
        return chosen
    }

    @Test func onlyNewReplicasAreSampled() {
        let states: [ReplicaState] = [.valid, .suspect(since: Fixture.now, tries: 1), .lost(.silent, at: Fixture.now)]
        for state in states {
            var rule = ProofRule(fromSource: false)
            let chosen = rule.perChunk(among: replicas(0..<5, state), for: .routine, draw: { 0 })
            #expect(chosen.isEmpty)
        }
    }

    @Test func samplesRetriesAndTheFlagCompareEverything() {
        let cases: [(Bool, ProofRule.Purpose)] = [(false, .sample), (false, .retry), (true, .routine)]
        for (fromSource, purpose) in cases {
            var rule = ProofRule(fromSource: fromSource)
            let chosen = rule.perChunk(among: replicas(0..<20, .valid), for: purpose, draw: { 0.5 })
            #expect(chosen.count == 60)

        }
    }

    /// Also if a backup adds replicas after they were counted.
    @Test(arguments: [100, 0])
    func theSampleIsBoundedAndSharedByHolders(counted: Int) {
        let chosen = sample(pages: 5, counted: counted)
        #expect(chosen.count == 3 * ProofRule.newSampleSize)
        #expect(Set(chosen.map(\.chunk)).count == ProofRule.newSampleSize)
    }

    @Test func laterPagesAreSampledAsOftenAsEarlierOnes() {
        let middle = ChunkID.numbered(20)
        var (early, all) = (0, 0)
        for _ in 0..<100 {
            let chosen = sample(pages: 2, counted: 40)
            early += chosen.filter { $0.chunk < middle }.count
            all += chosen.count
        }
        #expect((40...60).contains(100 * early / all))
    }

    /// The schedule audits a few replicas at a time, and must not take a whole sample from each few.
    @Test func aShortAuditTakesOnlyItsShare() {
        #expect(sample(pages: 1, counted: 1_000_000).isEmpty)
    }
}

extension ProofKeys {
    fileprivate static func numbered(_ number: UInt8) -> ProofKeys {
        let secret = SecretBytes(copying: [UInt8](repeating: number, count: 32))
        return ProofKeys(masks: secret, factors: ProofFactors(seed: secret))
    }
}
