import QuloudCore

/// The first segments of a file that has too many for memory.
package struct SpooledSegments: Sendable {
    /// From so many segments on, a file is spooled: about 1.4 GB, or less with holes.
    static let threshold = 2048

    let pageCount: Int
    /// The bytes of content in them.
    let bytes: Int64
    /// Throws unless the page is exactly as it was written.
    let page: @Sendable (Int) async throws -> [Segment]
}

/// All segments of a file in order, in any portions.
struct SegmentReader: Sendable {
    private let spooled: SpooledSegments?
    private var nextPage = 0
    private var tail: [Segment]
    private var loaded: [Segment] = []

    /// - Parameter tail: those that follow the spooled ones.
    init(_ spooled: SpooledSegments?, tail: [Segment]) {
        self.spooled = spooled
        self.tail = tail
    }

    /// Fewer than `count` only at the end.
    mutating func next(_ count: Int) async throws -> [Segment] {
        while loaded.count < count, let spooled, nextPage < spooled.pageCount {
            loaded += try await spooled.page(nextPage)
            nextPage += 1
        }
        if loaded.count < count {
            loaded += tail
            tail = []
        }
        let portion = Array(loaded.prefix(count))
        loaded.removeFirst(portion.count)
        return portion
    }
}
