import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudRooms

extension PlainTable {
    init(_ rows: [(category: UInt8, amount: Int)]) {
        self.init()
        (categories, amounts) = (rows.map(\.category), rows.map(\.amount))
        (shape.categories, shape.rows) = ((0...(categories.max() ?? 0)).map { "kind\($0)" }, rows.count)
    }
}

extension Village {
    func put(_ table: PlainTable) async throws {
        _ = try await TableOwner(self[ada]).put("costs", table, at: [ben.id, carl.id])
    }

    func query(_ categories: Set<Int>, at evaluators: [Member] = []) async throws -> TableQuery.Total {
        try await TableQuery(self[ada]).run("costs", selecting: { _ in categories }, at: evaluators.map(\.id)).total
    }
}

@Suite(.needsEngine) struct TableTests {
    private static let small = PlainTable([(0, 5), (1, 7), (0, -2)])

    @Test func extremeAmountsInSeveralBlocksAddUpExactly() async throws {
        try await Village.with { village in
            let extremes = [Int(Int32.min), Int(UInt32.max), 0, -1, 1, Int(Int32.max), Int(UInt32.max)]
            let rows = (0...8192).map { (category: UInt8($0 % 3), amount: extremes[$0 % extremes.count]) }
            try await village.put(PlainTable(rows))
            let sentBeforeDecrypting = Box(0)
            village.ada.engine.value = RealEngine { request in
                if request == "decrypt" { sentBeforeDecrypting.value = village.traffic.value.count }
            }
            let (total, wanted) = (try await village.query([0, 2]), rows.filter { $0.category != 1 }.map(\.amount))
            #expect(total.count == wanted.count && total.sum == wanted.reduce(0, +) && total.budget >= 20)
            #expect(village.traffic.value.count == sentBeforeDecrypting.value)
        }
    }

    @Test func sixteenCategoriesLeaveTwentyBitsOfNoiseBudget() async throws {
        let table = PlainTable((0..<8192).map { (UInt8($0 % 16), Int(UInt32.max) - $0) })
        let (bfv, keys) = (RealEngine.bfv, try await RealEngine.bfv.keys(.table))
        let result = try await bfv.evaluate(
            bfv.encrypt(PlainTable.query(selecting: Set(0..<16), in: table.shape), with: keys),
            on: bfv.encrypt(table.plaintexts(ofBlock: 0), with: keys), relinearisation: keys.relinearisation.bytes)
        let plain = try await bfv.decrypt([result], with: keys)[0]
        #expect(plain.budget >= 20)
        #expect(PlainTable.amounts(in: plain.slots, ofBlock: 0, table.shape) == table.amounts)
    }

    @Test func aLyingEvaluatorIsFoundBeforeAnythingIsDecrypted() async throws {
        try await Village.with { village in
            try await village.put(Self.small)
            // Ben swaps the query's categories, which gives a well-formed sum of other rows.
            let swapping: Member.Conduct = { step, honest in
                guard case .query(let id, let category, let part)? = step as? TableStep else {
                    return await honest(step)
                }
                return await honest(TableStep.query(query: id, category: 1 - category, part))
            }
            village.ben.conduct.value = swapping
            let requests = Box<[String]>([])
            village.ada.engine.value = RealEngine { request in requests.change { $0.append(request) } }
            #expect(try await refusal { try await village.query([0]) } == .evaluatorsDisagree)
            #expect(requests.value.last == "encrypt")

            // The stated limit: two who tell the same lie are believed.
            village.carl.conduct.value = swapping
            #expect(try await village.query([0]).sum == 7)
        }
    }

    @Test func twoColludingEvaluatorsLearnNothingFromAnImpossibleResult() async throws {
        try await Village.with { village in
            try await village.put(Self.small)
            let sample = try await KeyKeeper(village[village.ada]).keys(.table).sample
            for evaluator in [village.ben, village.carl] {
                evaluator.conduct.value = { step, honest in
                    if case .result? = step as? TableStep { StepAnswer(sample) } else { await honest(step) }
                }
            }
            let sentBeforeDecrypting = Box(0)
            village.ada.engine.value = RealEngine { request in
                if request == "decrypt" { sentBeforeDecrypting.value = village.traffic.value.count }
            }
            #expect(try await refusal { try await village.query([0]) } == .decryptionInvalid)
            #expect(village.traffic.value.count == sentBeforeDecrypting.value)
        }
    }

    @Test func aQueryOutlastsARestartedEvaluatorAndAnAbsentOneIfThereIsAThird() async throws {
        try await Village.with { village in
            try await village.put(Self.small)
            village.carl.isDown.value = true
            village.ben.conduct.value = { step, honest in
                guard case .query(_, 1, _)? = step as? TableStep else { return await honest(step) }
                defer { village.ben.restart() }
                village.ben.conduct.value = Member.honest
                return await honest(step)
            }
            let total = try await village.query([0], at: [village.ben, village.carl, village.mia])
            #expect(total.count == 2 && total.sum == 3 && Set(total.evaluators) == [village.ben.id, village.mia.id])
            village.ben.isDown.value = true
            #expect(try await refusal { try await village.query([0]) } == .evaluatorAway)
        }
    }

    @Test func nothingIsEncryptedWithAKeyThatIsNotBackedUpOrQueriedWithASwappedOne() async throws {
        try await Village.with { village in
            village.areHoldersAway.value = true
            await #expect(throws: Failure.self) { try await village.put(Self.small) }
            #expect(village.files.value.isEmpty)
            village.areHoldersAway.value = false
            try await village.put(Self.small)

            var (own, other) = (
                try await KeyKeeper(village[village.ada]).keys(.table), try await RealEngine.bfv.keys(.table)
            )
            swap(&own.secret, &other.secret)
            village.traffic.value = []
            for keys in [own, other] {
                village.ada.logs.change { $0[KeyKeeper.log] = [keys.encoded] }
                #expect(try await refusal { try await village.query([0]) } == .keyDoesNotFit)
            }
            #expect(village.traffic.value.isEmpty)
        }
    }

    @Test func aNodeEvaluatesOnlyForThoseItNames() async throws {
        try await Village.with { village throws in
            let (owner, evaluators) = (TableOwner(village[village.eve]), [village.ben.id, village.carl.id])
            #expect(
                try await refusal { try await owner.put("costs", Self.small, at: evaluators) } == .evaluationRefused)
        }
    }
}
