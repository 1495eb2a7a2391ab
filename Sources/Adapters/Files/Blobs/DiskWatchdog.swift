import QuloudCore
import QuloudSystem
import Synchronization

/// The deadline for all calls to one disk.
///
/// A disk *answers* as long as its oldest call ends, a call reports progress, or its device completes requests. After
/// a few seconds without any of that it is *busy*, as while it spins up: callers keep waiting, unless they are
/// cancelled. At the deadline it is *unresponsive*. A blocked system call cannot be cancelled, so the callers get an
/// error and leave the threads behind. No further call is made until all of those have returned.
///
/// While the oldest call is a write, only writes count as progress: a frozen file system goes on reading.
package final class DiskWatchdog: Sendable {
    package enum Access: Sendable {
        case read, write
        /// Reads only which store is there, and its state.
        case look
    }

    /// How much a device has read and written.
    package struct Requests: Sendable, Equatable {
        let reads: UInt64
        let writes: UInt64

        package init(reads: UInt64, writes: UInt64) { (self.reads, self.writes) = (reads, writes) }
    }

    /// A call that has been started. It must be ended exactly once, also if it is no longer awaited.
    package struct Call<Value: Sendable>: Sendable {
        fileprivate let id: Int
        fileprivate let watchdog: DiskWatchdog
        fileprivate let caller: CheckedContinuation<Result<Value, BlobStoreError>, Never>

        package var isAwaited: Bool { watchdog.state.withLock { $0.callers[id] != nil } }

        package func end(_ result: Result<Value, BlobStoreError>) {
            if watchdog.end(id) { caller.resume(returning: result) }
        }
    }

    private struct Caller {
        let cancellation: Cancellation
        let fail: @Sendable (BlobStoreError) -> Void
    }

    /// Not in `state`: a cancellation handler holds its task's lock, and tasks are woken while `state` is locked.
    private final class Cancellation: Sendable { let hasHappened = Atomic(false) }

    private struct State {
        var lastID = 0
        var uses = 0
        /// The oldest first.
        var running: [Int] = []
        var writing: Set<Int> = []
        var callers: [Int: Caller] = [:]
        /// Time is counted in ticks, so that a suspended machine does not wake up to an expired deadline.
        var sinceCallAdvanced = Duration.zero
        var sinceDiskAdvanced = Duration.zero
        var isTicking = false
        var device: (@Sendable () -> Requests?)?
        var completedRequests: Requests?
        var files: [Int32: OpenFile] = [:]

        var isUnresponsive: Bool { sinceDiskAdvanced >= MediumDeadline.unresponsive }
        var awaitsWrite: Bool { running.first.map(writing.contains) ?? false }
    }

    private struct OpenFile { weak var file: FileDescriptor? }

    /// As `StoreMedium.delay`.
    package let delay = Latest<BlobStoreError?>(nil)
    private let place: String
    private let time: any TimeSource
    private let state = Mutex(State())

    private static let tick: Duration = .seconds(1)
    /// Other programs may keep a device going while a call of ours is stuck.
    private static let callMax: Duration = .seconds(900)
    private static let statistics = BlockingPool(label: "quloud.disk.statistics", width: 1)

    package init(_ place: String, time: any TimeSource) { (self.place, self.time) = (place, time) }

    /// Grows with every call other than a look, and whenever it is read while a call is stuck: such a disk is not idle.
    package var uses: Int {
        state.withLock { state in
            if state.sinceDiskAdvanced >= MediumDeadline.busy { state.uses += 1 }
            return state.uses
        }
    }

    /// - Parameter start: must not block.
    package func run<Value: Sendable>(_ access: Access = .read, _ start: (Call<Value>) -> Void)
        async throws(BlobStoreError) -> Value
    {
        let id = state.withLock { state in
            if access != .look { state.uses += 1 }
            state.lastID += 1
            return state.lastID
        }
        let cancellation = Cancellation()
        let result: Result<Value, BlobStoreError> = await withTaskCancellationHandler {
            await withCheckedContinuation { caller in
                guard admit(id, access, cancellation, fail: { caller.resume(returning: .failure($0)) }) else {
                    return caller.resume(returning: .failure(unresponsive))
                }
                start(Call(id: id, watchdog: self, caller: caller))
            }
        } onCancel: {
            cancellation.hasHappened.store(true, ordering: .relaxed)
        }
        return try result.get()
    }

    /// Restarts the deadline. Polls must not call it: the kernel may answer them from its cache.
    package func noteProgress(of access: Access) {
        state.withLock { if !$0.isUnresponsive, access == .write || !$0.awaitsWrite { restart(&$0) } }
    }

    /// Names the block device whose completed requests count as progress.
    func use(deviceNamed name: String?) {
        use(device: name.map { name in { @Sendable in BlockDisk.completedRequests(of: name) } })
    }

    /// - Parameter device: may block.
    package func use(device: (@Sendable () -> Requests?)?) { state.withLock { $0.device = device } }

    /// A child process closes all files that it inherits, and that waits for the disk. So while a tracked file is
    /// stuck, hooks wait, and at the deadline it is disconnected.
    func track(_ file: FileDescriptor) { state.withLock { $0.files[file.number] = OpenFile(file: file) } }

    /// Call it before closing a tracked file explicitly. False if the file is being disconnected, and must be left alone.
    func untrack(_ file: FileDescriptor) -> Bool { state.withLock { $0.files.removeValue(forKey: file.number) != nil } }

    private var busy: BlobStoreError { BlobStoreError(.absent, "\(place) is slow to respond", cause: .busy) }

    private var unresponsive: BlobStoreError {
        let seconds = MediumDeadline.unresponsive.components.seconds
        return BlobStoreError(.absent, "\(place) has not responded for over \(seconds) s", cause: .unresponsive)
    }

    private func admit(
        _ id: Int, _ access: Access, _ cancellation: Cancellation, fail: @escaping @Sendable (BlobStoreError) -> Void
    ) -> Bool {
        state.withLock { state in
            guard !state.isUnresponsive else { return false }
            state.running.append(id)
            if access == .write { state.writing.insert(id) }
            state.callers[id] = Caller(cancellation: cancellation, fail: fail)
            if !state.isTicking { Task { await keepTime() } }
            state.isTicking = true
            return true
        }
    }

    /// Returns whether the caller is still waiting.
    private func end(_ id: Int) -> Bool {
        state.withLock { state in
            state.writing.remove(id)
            let wasOldest = state.running.first == id
            state.running.removeAll { $0 == id }
            if state.isUnresponsive ? state.running.isEmpty : wasOldest { restart(&state) }
            return state.callers.removeValue(forKey: id) != nil
        }
    }

    private func restart(_ state: inout State) {
        if state.sinceDiskAdvanced >= MediumDeadline.busy { delay.set(nil) }
        (state.sinceCallAdvanced, state.sinceDiskAdvanced) = (.zero, .zero)
    }

    /// Runs while calls do, and ends at the deadline.
    private func keepTime() async {
        var hold: SpawnHold?
        repeat {
            hold = hasStuckFiles ? hold ?? SpawnHold() : nil
            try? await time.sleep(for: Self.tick)
        } while advanceTime(completedRequests: await completedRequests())
        guard let hold else { return }
        // Disconnecting takes effect at once, but its call does not return.
        try? await time.sleep(for: Self.tick)
        withExtendedLifetime(hold) {}
    }

    private var hasStuckFiles: Bool {
        state.withLock { $0.sinceDiskAdvanced > .zero && $0.files.values.contains { $0.file != nil } }
    }

    private func completedRequests() async -> Requests? {
        guard let device = state.withLock({ $0.running.isEmpty ? nil : $0.device }) else { return nil }
        return await Self.statistics.run { device() }
    }

    private func advanceTime(completedRequests: Requests?) -> Bool {
        let (goesOn, files) = state.withLock { state -> (Bool, [FileDescriptor]) in
            if !state.running.isEmpty { count(&state, completedRequests: completedRequests) }
            releaseCallers(&state)
            state.isTicking = !state.running.isEmpty && !state.isUnresponsive
            guard state.isUnresponsive else { return (state.isTicking, []) }
            defer { state.files = [:] }
            return (false, state.files.values.compactMap(\.file))
        }
        for file in files {
            // Each may block, and so gets a thread.
            BlockingPool(label: "quloud.disk.disconnect", width: 1).submit { try? file.disconnect() }
        }
        return goesOn
    }

    private func count(_ state: inout State, completedRequests: Requests?) {
        let hasWritten = completedRequests?.writes != state.completedRequests?.writes
        let hasRead = completedRequests?.reads != state.completedRequests?.reads
        let hasMoved = completedRequests != nil && (hasWritten || hasRead && !state.awaitsWrite)
        state.completedRequests = completedRequests
        state.sinceCallAdvanced += Self.tick
        let isAdvancing = hasMoved && state.sinceCallAdvanced < Self.callMax
        state.sinceDiskAdvanced = isAdvancing ? .zero : state.sinceDiskAdvanced + Self.tick
        let isBusy = state.sinceDiskAdvanced >= MediumDeadline.busy
        let current = state.isUnresponsive ? unresponsive : isBusy ? busy : nil
        if delay.value != current { delay.set(current) }
    }

    private func releaseCallers(_ state: inout State) {
        let isSlow = state.sinceCallAdvanced >= MediumDeadline.busy
        for id in state.running {
            guard let caller = state.callers[id] else { continue }
            let isCancelled = caller.cancellation.hasHappened.load(ordering: .relaxed)
            guard state.isUnresponsive || isSlow && isCancelled else { continue }
            state.callers[id] = nil
            caller.fail(state.isUnresponsive ? unresponsive : busy)
        }
    }
}
