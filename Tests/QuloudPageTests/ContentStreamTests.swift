import Dispatch
import Synchronization
import Testing

@testable import QuloudPage

@Suite struct ContentStreamTests {
    /// All that a thread reads, and how it ended.
    private func read(_ stream: ContentStream) async -> (bytes: [UInt8], end: ContentStream.Part) {
        await withCheckedContinuation { continuation in
            DispatchQueue(label: "reader").async {
                var (bytes, buffer) = ([UInt8](), [UInt8](repeating: 0, count: 100_000))
                while true {
                    let part = buffer.withUnsafeMutableBytes { stream.read(into: $0) }
                    guard case .bytes(let count) = part else { return continuation.resume(returning: (bytes, part)) }
                    bytes += buffer[..<count]
                }
            }
        }
    }

    @Test func whatIsWrittenArrivesInOrder() async throws {
        let stream = ContentStream()
        async let result = read(stream)
        var all: [UInt8] = []
        for number in 0..<30 {
            let part = [UInt8](repeating: UInt8(number), count: number * 20_000)
            all += part
            try await stream.write(part)
        }
        stream.finish(isWhole: true)
        let (bytes, end) = await result
        #expect(bytes == all)
        #expect(end == .end)
    }

    @Test func aBreakIsNoEnd() async throws {
        let stream = ContentStream()
        try await stream.write([1])
        stream.finish(isWhole: false)
        let (bytes, end) = await read(stream)
        #expect(bytes == [1])
        #expect(end == .broken)
    }

    @Test func aWriterHearsThatNobodyReads() async {
        let stream = ContentStream()
        let writing = Task { while true { try await stream.write([UInt8](repeating: 0, count: 1 << 20)) } }
        stream.close()
        await #expect(throws: CancellationError.self) { try await writing.value }
    }
}
