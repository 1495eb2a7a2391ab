import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudMembership
import QuloudServices
import QuloudTestKit
import Testing

@testable import QuloudDelegation

/// The list of 40 TB has more pages than one message has room for marks.
@Suite struct LongListTests {
    private func mark(_ number: UInt64) -> RepairPage.Mark {
        .init(number: number, digest: number, count: 256, hasNews: false)
    }

    @Test func theMarksOf40TerabytesFitIntoTheirMessages() throws {
        // "4 of 8" takes nine chunk numbers for 700 kB, and two pages for every 512 of them.
        let ranges = UInt64(40e12 / 700e3) * 9 / 512
        #expect(ranges * 2 < Limits.repairPagesMax)
        let sections = PageMarks.section(of: ranges << 8)
        let first = PageMarks((0..<2048).map { mark(UInt64($0 / 2) << 8 + UInt64($0 % 2)) })
        #expect(first.summary.map(\.count) == [2048] && first.hasRoom(for: 2) && sections < Limits.repairMarksMax)
        let bench = try TokenBench()
        let full = RepairResponse.marks((0..<UInt64(Limits.repairMarksMax)).map(mark))
        #expect(
            full.signed(by: bench.holder.keys.identity, at: bench.time.now, request: Bytes32()).count
                < Limits.messageSizeMax)
    }

    @Test func theLargestPageWithRecipesFitsIntoAMessage() throws {
        let bench = try TokenBench()
        let size = Limits.sealedChunkSizeMax
        let nodes = [NodeID](repeating: bench.owner.id, count: RepairPage.holdersMax)
        var entry = RepairPage.Entry(
            try bench.permit(for: [UInt8](repeating: 0, count: size)), holders: nodes, added: nodes)
        let cutter = PieceCutter(try #require(PieceCounts("1 of 2")), contentKey: Bytes32(), size: size)
        entry.recipe = PieceRecipe(
            of: cutter, number: 1, tags: [UInt8](repeating: 0, count: PieceRecipe.tagBytes(ofPiece: size)))
        let page = RepairPage(0, Array(repeating: entry, count: RepairPage.entriesWithRecipesMax))
        let context = RequestContext.fresh(
            for: bench.delegate.id, returnAddress: ReturnAddress("inbox"), time: bench.time, entropy: bench.entropy)
        let request = RepairRequest(.writePage(page, seen: 0), under: bench.token, context: context)
        #expect(try RepairRequest.parse(request.encoded) == request)
    }

    @Test func sectionsOutliveARestartAndOlderOwnersGetAllMarks() async throws {
        let bench = try TokenBench(at: 2)
        func ask(_ action: RepairRequest.Action) async throws -> RepairResponse {
            try await bench.ask(action, as: bench.owner.id)
        }
        _ = try await ask(.offerBySection(head: []))
        let entry = RepairPage.Entry(try bench.permit(for: [1]), holders: [bench.owner.id])
        let pages = [0, 256, 1 << 18, 5 << 18].map { RepairPage($0, [entry]) }
        for page in pages { _ = try await ask(.writePage(page, seen: 0)) }
        _ = try await ask(.writePage(RepairPage(pages[3].number, []), seen: pages[3].mark.digest))
        bench.restart()
        let marks = pages[..<3].map(\.mark)
        let responses = [
            try await ask(.offerBySection(head: [])), try await ask(.readSection(0)), try await ask(.offer(head: [])),
        ]
        #expect(responses == [.marks(PageMarks(marks).summary), .marks(Array(marks[..<2])), .marks(marks)])
    }

    @Test func aListFromRelease03KeepsItsPages() async throws {
        let bench = try TokenBench(at: 2)
        let page = RepairPage(256, [RepairPage.Entry(try bench.permit(for: [1]), holders: [bench.owner.id])])
        let (records, token) = (RepairRecords(bench.store, keys: bench.holder.keys), bench.token)
        try await records.write("held") { $0.put(counted: [token.id]) { $0.put($1) } }
        try await records.write("held-\(token.id)-256", page.write)
        try await records.write("held-\(token.id)") { writer in
            writer.put(long: token.encoded)
            writer.put(raw: [UInt8](repeating: 0, count: 8 + 4 + 1))
            writer.put(counted: [page.mark]) { $1.write(to: &$0) }
            writer.put(raw: [UInt8](repeating: 0, count: 2 + 8 + 16))
        }
        for _ in 0..<2 {
            bench.restart()
            let responses = [
                try await bench.ask(.offer(head: []), as: bench.owner.id),
                try await bench.ask(.readPage(256), as: bench.owner.id),
            ]
            #expect(responses == [.marks([page.mark]), .page(page)])
        }
    }
}
