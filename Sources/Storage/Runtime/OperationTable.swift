import QuloudCore
import Synchronization

/// The operations of a daemon, whoever asked for them.
///
/// A pause stops an operation, and resuming runs it again. It therefore holds no lock, connection or stopped service
/// while it is paused, and continues from what it had stored.
package final class OperationTable: Sendable {
    private struct Entry: Sendable {
        var operation: RunningOperation
        let isListed: Bool
        var isCancelled = false
        /// The current attempt was told to stop.
        var isInterrupted = false
        /// Stops the current attempt; nil between attempts.
        var stop: (@Sendable () -> Void)?
        var components: Set<ComponentName> = []
    }

    /// The id of the operation that the current task works for.
    @TaskLocal package static var current: Int?

    /// Reads the current state of that operation.
    @TaskLocal package static var currentOperation: @Sendable () -> RunningOperation? = { nil }

    private let entries = Latest<[Int: Entry]>([:])
    /// When scheduled work began that was paused as its schedule stopped, by title. It is paused again when the schedule
    /// takes it up.
    private let pausedWork = Mutex<[String: Int64]>([:])
    /// The same for all paused scheduled work, which stays paused over a restart.
    private let file: StateFile<[String: Int64]>?
    private let isClosed = Atomic(false)
    private let lastID = Atomic(0)
    private let lastHiddenID = Atomic(0)
    private let time: any TimeSource
    private let note: @Sendable (Note) -> Void

    /// Short operations get this long to finish before a component that they use stops.
    private static let grace: Duration = .seconds(1)

    package init(
        _ time: any TimeSource, in state: StateDirectory? = nil, note: @escaping @Sendable (Note) -> Void = { _ in }
    ) {
        self.time = time
        self.note = note
        file = state.map { StateFile(json: "paused-work.json", in: $0, remedy: "delete it; that resumes the work") }
        let saved = file?.readOrDiscard() ?? [:]
        pausedWork.withLock { $0 = saved }
    }

    /// The oldest first.
    package var all: [RunningOperation] {
        entries.value.values.filter(\.isListed).map(\.operation).sorted { $0.id < $1.id }
    }

    /// - Parameter isListed: false for one that only reads, and ends in a moment.
    /// - Throws: `Failure.cancelled`, or what `body` throws.
    package func run<Value: Sendable>(
        _ operation: RunningOperation, isListed: Bool = true, _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        var operation = operation
        try refuseBesidePaused(operation)
        let pausedStart = pausedWork.withLock { $0.removeValue(forKey: operation.title) }
        operation.startedAt = time.now.milliseconds
        if let pausedStart, operation.origin == .schedule {
            (operation.isPaused, operation.startedAt) = (true, pausedStart)
        } else if pausedStart != nil {
            // Done by hand, the work is no longer due. Its pause would wait unseen, and then stop the next run.
            savePauses()
        }
        // Those that nobody sees use up no id, so that ids stay short.
        let id =
            isListed
            ? lastID.add(1, ordering: .relaxed).newValue : lastHiddenID.subtract(1, ordering: .relaxed).newValue
        operation.id = id
        entries.update { $0[id] = Entry(operation: operation, isListed: isListed) }
        defer { remove(id) }
        if operation.isPaused { try await awaitOrder(id) }
        var isEnding: Bool { operation.origin != .schedule && isClosed.load(ordering: .sequentiallyConsistent) }
        while !isEnding {
            do { return try await attempt(id, body) } catch {
                guard !Task.isCancelled, entries.value[id]?.isInterrupted == true else { throw error }
            }
            do { try await awaitOrder(id) } catch  where isEnding && !Task.isCancelled { break }
            guard operation.canPause || !isListed else { break }
        }
        throw Failure.interrupted
    }

    /// Returns once the operation is not paused, and throws if it has been cancelled.
    private func awaitOrder(_ id: Int) async throws {
        try await entries.wait { $0[id]?.isCancelled == true || $0[id]?.operation.isPaused == false }
        if entries.value[id]?.isCancelled == true { throw Failure.cancelled }
    }

    /// The paused one would find its set busy when it is resumed, and fail.
    private func refuseBesidePaused(_ new: RunningOperation) throws(Failure) {
        guard !new.subject.isEmpty, new.origin != .schedule,
            let paused = all.first(where: { $0.isPaused && $0.title == new.title })
        else { return }
        throw Failure(
            .locked, "a \(new.title) is paused",
            hint: "run `quloud operations resume \(Wording.argument(String(paused.id)))`, or cancel it first")
    }

    private func remove(_ id: Int) {
        if let entry = entries.value[id], entry.operation.origin == .schedule, entry.operation.isPaused,
            !entry.isCancelled
        {
            pausedWork.withLock { $0[entry.operation.title] = entry.operation.startedAt }
        }
        entries.update { $0[id] = nil }
    }

    private func attempt<Value: Sendable>(
        _ id: Int, _ body: @escaping @Sendable () async throws -> Value
    ) async throws -> Value {
        let body: @Sendable () async throws -> Value = { [entries] in
            try await Self.$currentOperation.withValue({ entries.value[id]?.operation }) { try await body() }
        }
        // The body waits until it can be stopped, because an earlier interruption would be lost.
        let stoppable = Promise<Void>()
        let task = Task {
            try await stoppable.value()
            return try await Self.$current.withValue(id) { try await body() }
        }
        change(id) { entry in
            entry.stop = { task.cancel() }
            entry.isInterrupted = false
        }
        stoppable.fulfil(.success(()))
        // An order may have come between two attempts.
        if let entry = entries.value[id], entry.isCancelled || entry.operation.isPaused { interrupt(id) }
        defer {
            change(id) { entry in
                entry.stop = nil
                entry.components = []
            }
        }
        return try await withTaskCancellationHandler {
            try await task.value
        } onCancel: {
            task.cancel()
        }
    }

    // MARK: Orders

    package func pause(_ id: Int) async throws -> RunningOperation {
        let operation = try find(id)
        guard operation.canPause else {
            throw Failure(
                .usage, "this \(operation.title) cannot be paused, because it could not continue afterwards",
                hint: "let it finish, or run `quloud operations cancel \(Wording.argument(String(id)))`")
        }
        change(id) { $0.operation.isPaused = true }
        savePauses(after: operation)
        interrupt(id)
        try await entries.wait { $0[id]?.stop == nil || $0[id]?.operation.isPaused == false }
        return try find(id)
    }

    @discardableResult
    package func resume(_ id: Int) throws(Failure) -> RunningOperation {
        // Found first, because it may finish as soon as it is resumed.
        var operation = try find(id)
        operation.isPaused = false
        change(id) { $0.operation.isPaused = false }
        savePauses(after: operation)
        return operation
    }

    /// Returns once the operation has ended.
    package func cancel(_ id: Int) async throws -> RunningOperation {
        let operation = try find(id)
        change(id) { $0.isCancelled = true }
        interrupt(id)
        savePauses(after: operation)
        try await entries.wait { $0[id] == nil }
        note(Note(.operationCancelled, subject: operation.subject, operation.cancellationText))
        return operation
    }

    private func savePauses(after ordered: RunningOperation) {
        if ordered.origin == .schedule { savePauses() }
    }

    /// An order holds even on a full disk, though then only until a restart.
    private func savePauses() {
        pausedWork.withLock { waiting in
            let paused = entries.value.values.filter { !$0.isCancelled }.map(\.operation)
                .filter { $0.origin == .schedule && $0.isPaused }
            let starts = waiting.merging(paused.map { ($0.title, $0.startedAt) }, uniquingKeysWith: min)
            try? file?.write(starts.isEmpty ? nil : starts)
        }
    }

    /// Ends all operations but the schedule's, which end with it, and refuses new ones.
    package func close() async {
        isClosed.store(true, ordering: .sequentiallyConsistent)
        let open = entries.value.filter { $0.value.operation.origin != .schedule }.keys
        for id in open {
            change(id) { $0.isCancelled = true }
            interrupt(id)
        }
        try? await entries.wait { Set($0.keys).isDisjoint(with: open) }
    }

    // MARK: Components

    /// Notes that the current operation depends on a component.
    package func noteUse(of component: ComponentName) {
        guard let id = Self.current, entries.value[id]?.components.contains(component) == false else { return }
        change(id) { $0.components.insert(component) }
    }

    /// Returns once no operation uses the component. Those that can be paused start again by themselves.
    package func release(_ component: ComponentName) async {
        @Sendable func users(_ entries: [Int: Entry]) -> [Int] {
            entries.filter { $0.value.components.contains(component) }.keys.sorted()
        }
        guard !users(entries.value).isEmpty else { return }
        _ = try? await time.limit(Self.grace) { try await self.entries.wait { users($0).isEmpty } }
        let remaining = users(entries.value)
        for id in remaining { interrupt(id) }
        try? await entries.wait { Set(users($0)).isDisjoint(with: remaining) }
    }

    private func interrupt(_ id: Int) {
        var stop: (@Sendable () -> Void)?
        change(id) { entry in
            entry.isInterrupted = true
            stop = entry.stop
        }
        stop?()
    }

    private func find(_ id: Int) throws(Failure) -> RunningOperation {
        guard let entry = entries.value[id], entry.isListed else {
            throw Failure(
                .notFound, "there is no running operation \(id); it may have finished",
                hint: "run `quloud operations` to list them")
        }
        return entry.operation
    }

    private func change(_ id: Int, _ change: (inout Entry) -> Void) {
        entries.update { entries in
            guard var entry = entries[id] else { return }
            change(&entry)
            entries[id] = entry
        }
    }
}
