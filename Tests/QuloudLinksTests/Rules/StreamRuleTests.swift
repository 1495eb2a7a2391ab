import QuloudCore
import QuloudCrypto
import QuloudLinks
import QuloudTestKit
import Testing

@Suite struct StreamRuleTests {
    private func requests(_ numbers: ClosedRange<UInt64>, run: UInt64 = 1, arePieces: Bool = true) -> [StoreRequest] {
        let group = arePieces ? [UInt8](repeating: 1, count: StoreRequest.groupCount) : StoreRequest.noGroup
        return numbers.map { number in
            StoreRequest(
                chunk: .numbered(number), node: .numbered(1), size: 1000, slot: 0, lease: .zero, guardFor: .zero,
                retrievalKey: .generator, ownershipKey: .generator, mailbox: .numbered(run), group: group, excluded: [],
                issued: Fixture.now, expires: Fixture.now)
        }
    }

    private func counts(_ requests: [StoreRequest], room: Int = StreamRule.bytesMax) -> [Int] {
        StreamRule.streams(for: requests, room: room).map(\.request.chunks.count)
    }

    @Test func aStreamHasOneRunAndFitsItsLimit() {
        #expect(counts(requests(1...100)) == [64, 36])
        #expect(counts(requests(1...3) + requests(4...8, run: 2)) == [3, 5])
        #expect(counts(requests(1...3) + requests(2...4)) == [4])
    }

    @Test func wholeChunksAndSinglePiecesAreNotStreamed() {
        #expect(counts(requests(1...9, arePieces: false)) == [])
        #expect(counts(requests(1...1)) == [])
    }

    @Test func onlyTheFirstPiecesThatFitIntoMemoryAreStreamed() {
        let streams = StreamRule.streams(for: requests(1...9), room: 3999)
        #expect(streams.map(\.request.chunks) == [[.numbered(1), .numbered(2), .numbered(3)]])
        #expect(streams.map(\.bytes) == [3000])
    }

    @Test func theIDsOfResponsesWrapAround() {
        let request = StreamRequest(mailbox: .numbered(1), chunks: [.numbered(1), .numbered(2)])
        #expect(request.responses(to: .max - 1).map(\.id) == [.max, 0])
    }
}
