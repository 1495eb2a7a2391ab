import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices
import QuloudTestKit
import Testing

@Suite struct OwnStoreRuleTests {
    private static func keys(_ number: UInt8) throws -> OwnerKeys {
        try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: number, count: OwnerKeys.rootCount)))
    }

    @Test func aKeyFileOpensOnlyWithItsPhraseAndUnchanged() throws {
        let secret = SecretBytes(copying: [UInt8](repeating: 7, count: NodeKeys.secretCount))
        let bytes = try StoreKeyFile(.init(secret: secret, name: "büro"), for: Self.keys(1)).bytes
        let opened = try #require(StoreKeyFile(bytes)?.open(with: try Self.keys(1)))
        #expect(try NodeKeys(secret: opened.secret).id == NodeKeys(secret: secret).id && opened.name == "büro")
        #expect(try StoreKeyFile(bytes)?.open(with: Self.keys(2)) == nil)
        var changed = bytes
        changed[bytes.count - 20] = changed[bytes.count - 20] == 65 ? 66 : 65
        #expect(try StoreKeyFile(changed)?.open(with: Self.keys(1)) == nil)
    }

    @Test func theRingKeepsStoreSecretsAndItsOldFormWithoutThem() throws {
        let keys = try Self.keys(1)
        var ring = KeyRing()
        #expect(ring.encoded.first == 1)
        ring.keep(SecretBytes(copying: [UInt8](repeating: 7, count: NodeKeys.secretCount)), of: .numbered(3))
        let joined = try KeyRing().joined(with: keys.openRing(keys.sealRing(ring)))
        #expect(joined.encoded == ring.encoded && Array(joined.stores.keys) == [.numbered(3)])
    }

    @Test(arguments: [0, 5, 100]) func samplesStayWithinTheirShareOfAnyPeriod(percent: Int) {
        let (stored, size) = (Int64(1_000_000_000), Int64(700_000))
        var sample = StoreRecord.Sample(since: Timestamp(seconds: 0))
        var read: [Int64] = []
        for day in 0..<100 {
            let now = Timestamp(seconds: Int64(day) * 86_400)
            sample = SampleRule.current(sample, at: now)
            let left = SampleRule.allowance(sample, percent: percent, of: stored, at: now)
            read.append(Int64(SampleRule.count(of: Array(repeating: size, count: 2000), within: left)) * size)
            sample.bytes += read[day]
        }
        let share = stored / 100 * Int64(percent)
        for start in 0..<69 {
            let month = read[start..<start + 30].reduce(0, +)
            #expect(month <= share && month >= share / 10 * 9)
        }
    }

    @Test func aStoreKeepsTheLastHeadOfEachDayAndPassesOverADamagedOne() async throws {
        let (keys, place) = (try Self.keys(1), InMemoryStorePlace())
        let notes = Latest<[String]>([])
        let heads = StoreHeads(on: place.medium())
        var records: [[UInt8]] = []
        for number in 1...12 {
            let moment = Timestamp(seconds: Int64(number) * 86_400 / 4)
            let head = CatalogHead(
                key: keys.headKey, sequence: UInt64(number), previous: Bytes32(), issued: moment, sealedContent: [1])
            records.append(head.signed(by: keys.head))
            let old = records.dropLast().last
            #expect(
                try await heads.keep(records[number - 1], for: keys.headKey, vouchedBy: [], replacing: old, at: moment))
        }
        #expect(try await heads.earlierHeads(for: keys.headKey) == [records[10], records[6], records[2]])
        #expect(try await heads.head(for: Self.keys(2).headKey) == nil)
        place.change { $0.files["heads/\(keys.headKey).12.3"]?[40] ^= 1 }
        let reader = StoreHeads(on: place.medium()) { text in notes.update { $0.append(text) } }
        #expect(try await reader.head(for: keys.headKey) == records[10] && notes.value.count == 1)
    }

    @Test(arguments: [(0, 0, true), (0, 1, false), (2, 1, true), (2, 2, false)])
    func tooFewPiecesDoNotStandInForAStore(needed: Int, others: Int, depends: Bool) throws {
        let store = try TokenBench.keys(50).id
        let peers = try (0..<others).map { (try TokenBench.keys(UInt8($0 + 1)).id, ReplicaState.valid) }
        let layout =
            needed == 0
            ? ChunkLayout(needed: 0, wanted: 1, [peers + [(store, .valid)]])
            : ChunkLayout(needed: needed, wanted: 4, peers.map { [$0] }, whole: [(store, .valid)])
        #expect(layout.depends(on: store) == depends)
    }
}
