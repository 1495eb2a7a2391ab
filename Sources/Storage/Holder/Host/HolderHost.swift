import QuloudCore
import Synchronization

/// Where a holder keeps its packs and heads.
package struct HolderMedium: Sendable {
    package let blobs: any BlobStore
    package let heads: any HeadStore
    /// Gives an index that lacked rows its heads back, once it has the holdings that vouch for them.
    package var recallHeads: @Sendable () async throws -> Void = {}
    /// Ends calls that could take minutes, as to a bucket. A disk finishes its pack instead.
    package var interrupt: @Sendable () -> Void = {}
    /// Called once the holder's work has ended.
    package var close: @Sendable () async -> Void = {}

    package init(blobs: any BlobStore, heads: any HeadStore) { (self.blobs, self.heads) = (blobs, heads) }
}

/// The life of one holder: a member's, the strangers', an own store's or an export's.
///
/// An *opened* host has an index and a medium, but after a crash or the loss of the index it may not know every pack.
/// It is *complete* once the index has been compared with the packs, and only then may it deny having a chunk. Its
/// work runs in tasks that the host keeps. *Closing* ends those, and records whether the index is complete, so that the
/// next opening knows whether to compare again. Work that is stuck in a system call is left behind; the medium then
/// stays claimed until that work has ended.
package final class HolderHost: Sendable {
    private struct State {
        var isComplete: Bool
        var tasks: [Task<Void, Never>] = []
        var isClosed = false
    }

    package let context: HolderContext
    private let index: StoreIndex
    private let medium: HolderMedium
    private let state: Mutex<State>

    /// For each of the two steps of closing. Both fit into the service's `TimeoutStopSec`.
    package static let closingPatience: Duration = .seconds(20)

    /// Takes over the index, and closes it if the rest cannot be opened.
    package static func open(
        _ index: StoreIndex, medium openMedium: () async throws -> HolderMedium,
        context makeContext: (HolderMedium) -> HolderContext
    ) async throws -> HolderHost {
        do {
            let medium = try await openMedium()
            return HolderHost(index, medium, makeContext(medium))
        } catch {
            await index.close(index.state == .whole)
            throw error
        }
    }

    package init(_ index: StoreIndex, _ medium: HolderMedium, _ context: HolderContext) {
        self.index = index
        self.medium = medium
        self.context = context
        state = Mutex(State(isComplete: index.state == .whole))
    }

    package var isClosed: Bool { state.withLock(\.isClosed) }
    package var isComplete: Bool { state.withLock(\.isComplete) }

    /// Adds the blobs that the index lacks, if it may lack any. After an interruption, the next call goes on.
    /// - Parameter progress: gets what was found so far, and the share of the store that lies behind.
    @discardableResult
    package func completeIndex(progress: @Sendable (Adoption, Double) -> Void = { _, _ in }) async throws -> Adoption {
        guard !isComplete else { return Adoption() }
        return try await completeIndex { state in
            try await RebuildIndex(context, trustsTables: state == .new).run(progress: progress)
        }
    }

    /// The same with a comparison that checks more, and so runs whatever the state of the index.
    package func completeIndex<Value>(by compare: (StoreIndex.State) async throws -> Value) async throws -> Value {
        state.withLock { $0.isComplete = false }
        let value = try await compare(index.state)
        try await index.complete()
        try await medium.recallHeads()
        state.withLock { $0.isComplete = true }
        context.indexCheck.set(nil)
        return value
    }

    /// Runs `work` until the host is closed.
    package func start(_ work: @escaping @Sendable () async -> Void) {
        let task = Task { await work() }
        let isClosed = state.withLock { state in
            state.tasks.append(task)
            return state.isClosed
        }
        if isClosed { task.cancel() }
    }

    /// Starts all jobs, and returns the result of the first that ends. The others go on until the host is closed, as
    /// all do if the caller is cancelled.
    package func run<Value: Sendable>(_ jobs: (@Sendable () async throws -> Value)...) async throws -> Value {
        let first = Promise<Value>()
        for job in jobs {
            start {
                do { first.fulfil(.success(try await job())) } catch { first.fulfil(.failure(error)) }
            }
        }
        return try await first.value()
    }

    /// Returns once nothing is written any more, or the medium has not responded in time. Not cut short by cancellation.
    package func close() async {
        let tasks = state.withLock { state in
            defer { state.isClosed = true }
            return state.isClosed ? nil : state.tasks
        }
        guard let tasks else { return }
        for task in tasks { task.cancel() }
        medium.interrupt()
        let hasEnded = await waitBriefly { [medium] in
            for task in tasks { await task.value }
            await medium.close()
        }
        // What is stuck may still write blobs that the index never hears of.
        let isWhole = hasEnded && isComplete
        await waitBriefly { [index] in await index.close(isWhole) }
    }

    /// Returns whether `work` has ended. If not, it goes on by itself.
    @discardableResult
    private func waitBriefly(for work: @escaping @Sendable () async -> Void) async -> Bool {
        let ended = Promise<Void>()
        Task {
            await work()
            ended.fulfil(.success(()))
        }
        await Task { [time = context.time] in try? await ended.wait(atMost: Self.closingPatience, time) }.value
        return ended.current != nil
    }
}
