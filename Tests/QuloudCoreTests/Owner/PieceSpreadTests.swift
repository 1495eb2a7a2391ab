import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct PieceSpreadTests {
    private func chosen(_ found: [UInt64: [UInt64]], besides taken: Set<UInt64> = []) -> [UInt64: UInt64] {
        let nodes = PieceSpread.choose(
            Dictionary(uniqueKeysWithValues: found.map { (ChunkID.numbered($0), $1.map { NodeID.numbered($0) }) }),
            besides: Set(taken.map { NodeID.numbered($0) }))
        return Dictionary(
            uniqueKeysWithValues: found.keys.compactMap { piece in
                nodes[.numbered(piece)].flatMap { node in (0..<20).first { .numbered($0) == node } }.map { (piece, $0) }
            })
    }

    @Test func eachNodeCountsOnce() {
        #expect(chosen([1: [5], 2: [5, 6], 3: [5, 6, 7]]) == [1: 5, 2: 6, 3: 7])
        #expect(chosen([1: [5], 2: [5]]) == [1: 5])
        #expect(chosen([1: [5], 2: [5, 6]], besides: [5]) == [2: 6])
        #expect(chosen([:]) == [:])
    }
}
