import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct PageReuseTests {
    private func segment(_ offset: Int64, _ length: Int, chunk: UInt64, size: Int, at chunkOffset: Int = 0) -> Segment {
        let ref = ChunkRef(
            id: .numbered(chunk), epoch: EpochID(0), contentKey: Bytes32(), plainSize: size, sealedSize: 288)
        return Segment(fileOffset: offset, length: length, chunk: ref, chunkOffset: chunkOffset, digest: Bytes32())
    }

    @Test func rangesMayReachOverSegmentsButNotOverGaps() {
        var reuse = PageReuse([
            segment(0, 1000, chunk: 1, size: 1000), segment(1000, 500, chunk: 2, size: 500),
            segment(2000, 100, chunk: 3, size: 100),
        ])
        let asked: [Range<Int64>] = [0..<400, 900..<1500, 1400..<1600, 2000..<2100, 2050..<2101, 3000..<3001]
        #expect(asked.map { reuse.has($0) } == [true, true, false, true, false, false])
    }

    @Test func whatIsKeptIsInTheChunksThatHaveIt() async throws {
        var reuse = PageReuse([
            segment(0, 1000, chunk: 1, size: 2000, at: 7), segment(1000, 500, chunk: 2, size: 500),
            segment(1500, 100, chunk: 3, size: 100),
        ])
        let bytes = SeededEntropy(seed: 1).bytes(1600)
        for range in [100..<600, 600..<1100, 1200..<1500, 1500..<1600] {
            reuse.keep(bytes[range], at: Int64(range.lowerBound))
        }
        let runs = reuse.runs()
        #expect(runs.map(\.fileOffset) == [100, 1000, 1200, 1500] && runs.map(\.length) == [900, 100, 300, 100])
        #expect(runs.map(\.chunkOffset) == [107, 0, 200, 0])
        #expect(runs[0].digest == SHA256.tree(Array(bytes[100..<1000])) && runs[3].digest == Bytes32())
        var chunks: [ChunkID] = []
        for run in runs { chunks.append(try await run.slot.value().ref.id) }
        #expect(chunks == [1, 2, 2, 3].map { .numbered($0) })
    }

    @Test func chunksThatAreMostlyUnusedAreLeftBehind() {
        var reuse = PageReuse([
            segment(0, 499, chunk: 1, size: 1000), segment(499, 250, chunk: 2, size: 500),
            segment(800, 250, chunk: 2, size: 500, at: 250),
        ])
        let asked: [Range<Int64>] = [0..<10, 499..<749, 800..<1050]
        #expect(asked.map { reuse.has($0) } == [false, true, true])
    }
}
