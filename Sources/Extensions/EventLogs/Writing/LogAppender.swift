import QuloudCore

/// Lets appends that come at the same time share a transaction, and so one wait for the disk.
package actor LogAppender {
    private struct Waiting: Sendable {
        let part: LogPart
        let numbers = Promise<ClosedRange<UInt64>>()
    }

    private let spool: any LogSpool
    private let time: any TimeSource
    private var waiting: [Waiting] = []
    private var isWriting = false
    private var isPrepared = false

    package init(_ spool: any LogSpool, _ time: any TimeSource) { (self.spool, self.time) = (spool, time) }

    /// Before the first event: after a recovery the history says which numbers there are. Events are taken without it, too, and may get other
    /// numbers later.
    package func prepare(_ learn: @Sendable () async throws -> Void) async {
        guard !isPrepared else { return }
        try? await learn()
        isPrepared = true
    }

    /// Returns once the events are durable.
    package func append(_ part: LogPart) async throws -> ClosedRange<UInt64> {
        let own = Waiting(part: part)
        waiting.append(own)
        if !isWriting {
            isWriting = true
            // Not in the task of whoever came first, who would write for all that come later, too.
            Task { await self.writeAll() }
        }
        return try await own.numbers.value()
    }

    private func writeAll() async {
        while !waiting.isEmpty {
            let batch = waiting
            waiting = []
            do throws(CatalogError) {
                let numbers = try await spool.append(batch.map(\.part), at: time.now)
                for (waiting, numbers) in zip(batch, numbers) { waiting.numbers.fulfil(.success(numbers)) }
            } catch {
                for waiting in batch { waiting.numbers.fulfil(.failure(error)) }
            }
        }
        isWriting = false
    }
}
