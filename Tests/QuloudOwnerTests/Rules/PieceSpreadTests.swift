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

    /// A chunk that was pruned and uploaded again has each piece on two nodes.
    @Test func asManyCountAsCan() {
        let nodes: [UInt64] = [5, 6, 7, 8, 9]
        for first in 0..<5 {
            for shift in 1..<5 {
                let found = (0..<5).map { (piece: Int) in
                    let one: Int = (piece * 2 + first) % 5
                    let other: Int = (one + shift) % 5
                    return (UInt64(piece), [nodes[one], nodes[other]])
                }
                #expect(Set(chosen(Dictionary(uniqueKeysWithValues: found)).values) == Set(nodes), "\(found)")
            }
        }
    }

    @Test func eachNodeCountsOnce() {
        #expect(chosen([1: [5], 2: [5, 6], 3: [5, 6, 7]]) == [1: 5, 2: 6, 3: 7])
        #expect(chosen([1: [5], 2: [5]]) == [1: 5])
        #expect(chosen([1: [5], 2: [5, 6]], besides: [5]) == [2: 6])
        #expect(chosen([:]) == [:])
    }
}
