import QuloudCore

/// Makes the pages of a file or folder, one after another, and fetches ahead for the next.
struct ContentsReading: Sendable {
    typealias Load = @Sendable (ChunkRef) async throws -> OpenedChunk

    private struct Plan {
        let steps: [ContentsWalk.Step]
        let next: ContentsPage.Position?
    }

    /// A plan whose chunks are on their way.
    private struct Ordered {
        let plan: Plan
        /// One for each of its segments.
        var slices: [ChunkSlice] = []
        var fetches = 0
        var size = 0
    }

    private let top: TreePath
    /// Nil at the end, and after a failure.
    private var walk: ContentsWalk?
    /// Why the manifest cannot be read further. It is reported by the page that it belongs to.
    private var failure: (any Error)?
    private var ahead = ReadAhead<Plan>(capacity: 0)
    private var ordered: [Ordered] = []

    /// Pages are put together from plans of so many chunks.
    private static let planChunks = 4
    /// Fetches that one page waits for at most, and from which on nothing more is ordered.
    private static let fetchesMax = (page: 12, ordered: 16)

    init(_ top: TreePath, in index: ManifestIndex, from start: ContentsPage.Position?) async throws {
        self.top = top
        walk = try await ContentsWalk(top, in: index, from: start)
    }

    /// - Parameter capacity: the bytes of slices that it may keep for later pages.
    mutating func resize(to capacity: Int) { ahead.slices.resize(to: capacity) }

    /// The next page. The reading ends with an error, or with a page that has no next.
    mutating func page(loading load: @escaping Load) async throws -> ContentsPage {
        try await order(load)
        if ordered.isEmpty, let failure { throw failure }
        var page = ContentsPage(top: top)
        var (fetches, size) = (0, 0)
        while let next = ordered.first {
            fetches += next.fetches
            size += next.size
            guard page.items.isEmpty || (fetches <= Self.fetchesMax.page && size <= ContentsWalk.pageSize) else {
                break
            }
            ordered.removeFirst()
            page.items += try await Self.items(of: next)
            page.next = next.plan.next
        }
        return page
    }

    private static func items(of ordered: Ordered) async throws -> [ContentsPage.Item] {
        var slices = ordered.slices[...]
        var items: [ContentsPage.Item] = []
        for step in ordered.plan.steps {
            switch step {
            case .entry(let status): items.append(.entry(status))
            case .segment(let segment):
                let content = try await slices.removeFirst().content.value()
                items.append(.data(offset: segment.fileOffset, content.bytes))
            }
        }
        return items
    }

    /// Orders the chunks of this page and the next.
    private mutating func order(_ load: @escaping Load) async throws {
        var fetches = ordered.reduce(0) { $0 + $1.fetches }
        var size = ordered.reduce(0) { $0 + $1.size }
        while fetches < Self.fetchesMax.ordered, size < 2 * ContentsWalk.pageSize {
            try await readAhead()
            guard let plan = ahead.next() else { return }
            let next = order(plan, load)
            ordered.append(next)
            fetches += next.fetches
            size += next.size
        }
    }

    private mutating func order(_ plan: Plan, _ load: @escaping Load) -> Ordered {
        var ordered = Ordered(plan: plan, size: plan.steps.reduce(0) { $0 + $1.size })
        for case .segment(let segment) in plan.steps {
            let (slice, order) = ahead.slices.take(segment)
            ordered.slices.append(slice)
            guard let order else { continue }
            ordered.fetches += 1
            Task {
                do { order.deliver(.success(try await load(order.ref))) } catch { order.deliver(.failure(error)) }
            }
        }
        return ordered
    }

    private mutating func readAhead() async throws {
        while !ahead.isFull, var walking = walk.take() {
            let steps: [ContentsWalk.Step]
            do { steps = try await walking.plan(chunksMax: Self.planChunks) } catch {
                try Task.checkCancellation()
                failure = error
                return
            }
            if walking.position != nil { walk = walking }
            hold(Plan(steps: steps, next: walking.position))
        }
    }

    private mutating func hold(_ plan: Plan) {
        var segments: [Segment] = []
        var size = 0
        for step in plan.steps {
            switch step {
            case .entry(let status):
                // Each name of a file has its own copy of the first segments.
                size +=
                    status.entry.record.variableSize + status.entry.record.segments.count * MemoryLayout<Segment>.stride
                size += status.extents.count * MemoryLayout<Range<Int64>>.stride
            case .segment(let segment): segments.append(segment)
            }
        }
        ahead.append(plan, entries: plan.steps.count - segments.count, size: size, needing: segments)
    }
}
