import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Threads for the calls to one disk, under its deadline if it has one.
struct DiskThreads: Sendable {
    private let pool: BlockingPool
    let watchdog: DiskWatchdog?
    private var access = DiskWatchdog.Access.read

    init(_ label: String, width: Int, watchdog: DiskWatchdog?, runner: BlockingPool.Runner? = nil) {
        pool = BlockingPool(label: label, width: width, runner: runner)
        self.watchdog = watchdog
    }

    /// The same threads, for calls that change the disk.
    var forWrites: DiskThreads { with(.write) }

    func with(_ access: DiskWatchdog.Access) -> DiskThreads {
        var threads = self
        threads.access = access
        return threads
    }

    /// Tells the watchdog that a long call is advancing.
    func noteProgress() { watchdog?.noteProgress(of: access) }

    func run<Value: Sendable>(
        _ body: @escaping @Sendable () throws(BlobStoreError) -> Value
    ) async throws(BlobStoreError) -> Value {
        guard let watchdog else { return try await pool.run(body) }
        return try await watchdog.run(access) { (call: DiskWatchdog.Call<Value>) in
            pool.submit {
                // A write that was reported as failed must not begin later.
                guard call.isAwaited else {
                    return call.end(.failure(BlobStoreError(.absent, "the call was given up")))
                }
                call.end(Result(catching: body))
            }
        }
    }

    /// Runs `body` for each of `0 ..< count`.
    func forEach(
        _ count: Int, _ body: @escaping @Sendable (Int) throws(BlobStoreError) -> Void
    ) async throws(BlobStoreError) {
        guard watchdog != nil else { return try await pool.forEach(count, body) }
        for index in 0..<count { try await run { () throws(BlobStoreError) in try body(index) } }
    }

    /// Closes a file that the watchdog tracks. Blocks.
    func close(_ file: FileDescriptor) throws(Errno) {
        guard watchdog?.untrack(file) != false else { throw Errno(ETIMEDOUT, "close") }
        try file.close()
    }

    fileprivate func submit(_ job: @escaping BlockingPool.Job) { pool.submit(job) }
}

/// A value with open files on a disk. Closing those can block too, so they are closed on the disk's threads, whichever
/// task is the last to use them.
final class DiskResource<Value: Sendable>: Sendable {
    private final class Box: Sendable {
        let value: Mutex<Value?>
        init(_ value: Value) { self.value = Mutex(value) }
    }

    private let box: Box
    private let threads: DiskThreads

    init(_ value: Value, closingOn threads: DiskThreads) { (box, self.threads) = (Box(value), threads) }

    deinit {
        guard threads.watchdog != nil else { return }
        threads.submit { [box] in _ = box.value.withLock { $0.take() } }
    }

    var value: Value {
        guard let value = box.value.withLock({ $0 }) else { preconditionFailure("only deinit takes the value") }
        return value
    }
}
