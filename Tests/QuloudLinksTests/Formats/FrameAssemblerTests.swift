import QuloudCore
import QuloudTestKit
import Testing

@Suite struct FrameAssemblerTests {
    private func assemble(_ bytes: [UInt8], cutEvery length: () -> Int = { Int.max }) throws -> [LinkFrame] {
        var assembler = FrameAssembler()
        var frames: [LinkFrame] = []
        var rest = bytes[...]
        while !rest.isEmpty {
            let part = rest.prefix(length())
            rest = rest.dropFirst(part.count)
            let completed: [LinkFrame] = try part.withUnsafeBytes { try assembler.take($0) }
            frames += completed
        }
        return frames
    }

    private func header(kind: UInt8 = 7, id: UInt32 = 1, size: Int) -> [UInt8] {
        var writer = WireWriter()
        writer.put(kind)
        writer.put(id)
        writer.put(UInt32(size))
        return writer.bytes
    }

    @Test func framesArriveHoweverTheBytesAreCut() throws {
        let most = LinkFrame.fragmentMax
        let sizes = [0, 1, 0, most - 1, most, most + 1, 2 * most, 0, 2 * most + 1, 0]
        let frames = sizes.enumerated().map { LinkFrame.sample(UInt32($0.offset), size: $0.element) }
        let bytes = Array(frames.flatMap(\.fragments).joined())
        for length in [1, 8, 9, 10, most, most + 9, most + 10, bytes.count] {
            let isSame = try assemble(bytes, cutEvery: { length }) == frames
            #expect(isSame, "cut every \(length) bytes")
        }
        let entropy = SeededEntropy(seed: 1)
        for round in 0..<20 {
            let isSame = try assemble(bytes, cutEvery: { entropy.int(in: 0..<4000) }) == frames
            #expect(isSame, "round \(round)")
        }
    }

    @Test func smallFramesOvertakeALargeOne() throws {
        let large = LinkFrame.sample(1, size: 2 * LinkFrame.fragmentMax + 5)
        let (first, second) = (LinkFrame.sample(2, size: 0), LinkFrame.sample(3, size: LinkFrame.fragmentMax))
        let parts = large.fragments
        let order: [[UInt8]] = [parts[0], first.fragments[0], parts[1], second.fragments[0], parts[2]]
        let isSame = try assemble(Array(order.joined())) == [first, second, large]
        #expect(isSame)
    }

    @Test func theLargestFrameArrivesAndALargerOneIsRefusedAtItsHeader() throws {
        let largest = LinkFrame.sample(1, size: LinkFrame.bodyMax)
        #expect(largest.fragments.map(\.count).max() == 16_384)
        let isSame = try assemble(Array(largest.fragments.joined())) == [largest]
        #expect(isSame)
        for size in [LinkFrame.bodyMax + 1, Int(UInt32.max)] {
            #expect(throws: WireError.self) { try assemble(header(size: size)) }
        }
    }

    @Test func onlyOneLargeFrameIsUnderWay() {
        let size = 2 * LinkFrame.fragmentMax
        let begun = header(size: size) + [UInt8](repeating: 0, count: LinkFrame.fragmentMax)
        for other in [header(kind: 5, size: size), header(id: 2, size: size), header(size: size + 1)] {
            #expect(throws: WireError.self) { try assemble(begun + other) }
        }
    }
}
