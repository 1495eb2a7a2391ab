import QuloudOwner

/// Finds events in order, and looks only into batches that may have some.
package struct LogReader: Sendable {
    package struct Page: Sendable, Equatable {
        package var events: [LogEvent] = []
        /// The last event that was looked at, behind which the next page begins.
        package var upTo: UInt64
        /// There are no more for now.
        package var isEnd = false
    }

    /// Batches that are fetched at once.
    private static let ahead = 8
    /// Text in a page, about.
    private static let bytesMax = 2 << 20

    private let spool: any LogSpool
    private let reader: BatchReader

    package init(_ context: OwnerContext, _ spool: any LogSpool) {
        (self.spool, reader) = (spool, BatchReader(context, spool))
    }

    /// The next events that are wanted behind the one with this number.
    /// - Throws: `LogError.unknown`, and whatever `BatchReader` does.
    package func page(_ query: LogQuery, after number: UInt64, limit: Int) async throws -> Page {
        guard try await spool.log(query.log) != nil else { throw LogError.unknown(query.log) }
        var (page, room, after) = (Page(upTo: number), Self.bytesMax, number)
        /// True when the page is full.
        func take(_ events: some Sequence<LogEvent>) -> Bool {
            for event in events where event.number > after {
                after = event.number
                guard query.wants(event) else { continue }
                page.events.append(event)
                room -= event.text.count
                if page.events.count == limit || room <= 0 { return true }
            }
            return false
        }
        while true {
            try Task.checkCancellation()
            if let waiting = try await spool.waiting(in: query.log, after: after, bytes: Self.bytesMax) {
                let isFull = take(waiting.lazy.map(\.event))
                (page.upTo, page.isEnd) = (after, waiting.isEmpty)
                if isFull || waiting.isEmpty { return page }
                continue
            }
            let found = try await spool.batches(for: query, after: after, limit: Self.ahead)
            for batch in try await open(found.batches) where take(batch.events) {
                page.upTo = after
                return page
            }
            after = max(after, found.upTo)
        }
    }

    private func open(_ batches: [SpooledBatch]) async throws -> [EventBatch] {
        try await withThrowingTaskGroup(of: (Int, EventBatch).self) { group in
            for (place, batch) in batches.enumerated() {
                group.addTask { [reader] in (place, try await reader.open(batch)) }
            }
            var opened: [(Int, EventBatch)] = []
            for try await batch in group { opened.append(batch) }
            return opened.sorted { $0.0 < $1.0 }.map(\.1)
        }
    }
}
