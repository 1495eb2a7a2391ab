import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudRooms

extension PlainTable {
    init(_ rows: [(category: UInt16, amount: Int)]) {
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
            let rows = (0...8192).map { (category: UInt16($0 % 3), amount: extremes[$0 % extremes.count]) }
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

    @Test func theMostCategoriesOfUnevenSizesAreKeptApart() async throws {
        try await Village.with { village in
            let most = TableShape.categoriesMax
            let rows = (0..<16_000).map { (row: Int) -> (category: UInt16, amount: Int) in
                let category: Int = row < most ? row : row % 7 * 100
                return (UInt16(category), row * row - 99)
            }
            try await village.put(PlainTable(rows))
            let wanted: Set = [0, 17, 599, 600, most - 1]
            let amounts = rows.filter { wanted.contains(Int($0.category)) }.map(\.amount)
            let total = try await village.query(wanted)
            #expect(total.count == amounts.count && total.sum == amounts.reduce(0, +) && total.budget >= 20)
        }
    }

    /// Stored tables depend on the entry's bytes and on the slots that follow from them.
    @Test func formatTwoStaysAsItIs() async throws {
        var record = TableRecord()
        (record.shape.categories, record.shape.rows, record.counts) = (["a", "b", "c"], 8195, [3, 8191, 1])
        let entry = TableEntry("costs", record)
        #expect(try await TableEntry(encoded: vector("table-2.bin") { entry.encoded }) == entry)
        let plan = SlotPlan(counts: [3, 8191, 1])
        #expect((0..<plan.blocks).map { plan.filledSlots(of: [0, 2], inBlock: $0) } == [[0, 1, 4098], [0]])
    }

    @Test func aLyingEvaluatorIsFoundBeforeAnythingIsDecrypted() async throws {
        try await Village.with { village in
            try await village.put(Self.small)
            // Ben evaluates an earlier query, which gives a well-formed selection of other rows.
            _ = try await village.query([1])
            let earlier = village.traffic.value.compactMap { sent -> Blob? in
                if case .query(_, _, let part)? = sent.step as? TableStep { part } else { nil }
            }
            let swapping: Member.Conduct = { step, honest in
                guard case .query(let id, let place, _)? = step as? TableStep else { return await honest(step) }
                return await honest(TableStep.query(query: id, category: place, earlier[0]))
            }
            village.ben.conduct.value = swapping
            let requests = Box<[String]>([])
            village.ada.engine.value = RealEngine { request in requests.change { $0.append(request) } }
            #expect(try await refusal { try await village.query([0]) } == .evaluatorsDisagree)
            #expect(requests.value.last == "encrypt")

            // Two who agree on other rows are found too, because the owner knows which slots it has selected.
            village.carl.conduct.value = swapping
            #expect(try await refusal { try await village.query([0]) } == .decryptionInvalid)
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
                guard case .query? = step as? TableStep else { return await honest(step) }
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
