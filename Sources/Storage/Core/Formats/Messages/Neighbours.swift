/// The terms of a `neighbour_request`: chunks that need no proofs of their own, if they were uploaded together with one of the
/// request's proved chunks and lie in its pack.
package struct Neighbours: Sendable, Equatable {
    package enum Action: Sendable, Equatable {
        /// Changes nothing.
        case locate
        case renew(lease: Duration, guardFor: Duration)

        package var question: QuestionKind { self == .locate ? .locate : .renew }
    }

    package static let chunksMax = 8192
    /// Owners prove every so many chunks. A pack has several times as many.
    private static let spacing = 16

    package let action: Action
    package let chunks: [ChunkID]

    package init(_ action: Action, chunks: [ChunkID]) { (self.action, self.chunks) = (action, chunks) }

    /// Which of so many chunks in upload order get a proof.
    package static func anchors(among count: Int) -> [Int] {
        (0..<count).filter { $0 % spacing == 0 || $0 == count - 1 }
    }

    func write(to writer: inout WireWriter) {
        switch action {
        case .locate: writer.put(UInt8(0))
        case .renew(let lease, let guardFor):
            writer.put(UInt8(1))
            for span in [lease, guardFor] { writer.put(UInt32(clamping: span.components.seconds)) }
        }
        writer.put(chunks.count, as: UInt16.self, atMost: Self.chunksMax)
        for chunk in chunks { writer.put(chunk) }
    }

    init(from reader: inout WireReader) throws(WireError) {
        if try reader.zeroOrOne() {
            let lease = try reader.integer(UInt32.self)
            action = .renew(lease: .seconds(lease), guardFor: .seconds(try reader.integer(UInt32.self)))
        } else {
            action = .locate
        }
        let count = Int(try reader.integer(UInt16.self))
        guard (1...Self.chunksMax).contains(count) else { throw .outOfRange("number of neighbours") }
        var chunks: [ChunkID] = []
        for _ in 0..<count { chunks.append(try reader.id()) }
        guard Set(chunks).count == count else { throw .outOfRange("repeated neighbour") }
        self.chunks = chunks
    }
}
