import QuloudCore
import QuloudSystem
import Synchronization

/// Makes the system calls of a source tree under a timeout, and remembers where one is stuck.
///
/// While a call is stuck, further calls to its path fail at once, so a dead mount costs its timeout once and not in every
/// backup. The path is tried again as soon as the call returns or the mount is replaced.
final class SourceCalls: Sendable {
    /// A running call.
    struct Call {
        fileprivate let job: WatchedPool.Job
        fileprivate let calls: SourceCalls

        /// Names the path that the next system calls touch, and restarts the timeout.
        func touch(_ path: SystemPath) throws(TreeError) {
            guard job.begin(path) else { throw SourceCalls.interrupted }
            if let stall = calls.stall(blocking: path) { throw calls.error(stall.mount) }
        }

        /// Restarts the timeout.
        func noteProgress() { _ = job.begin(job.subject) }

        /// Runs calls on an open file. Closing a file waits for its mount, and a child process closes all it inherits:
        /// a file that is stuck is disconnected, or no hook could start.
        /// - Parameter owner: keeps the file open.
        func using<Value>(
            _ file: FileDescriptor, of owner: some Sendable, _ body: () throws -> Value
        ) rethrows -> Value {
            try job.ifAbandoned({ withExtendedLifetime(owner) { try? file.disconnect() } }, during: body)
        }
    }

    private struct Stall {
        let job: WatchedPool.Job
        let path: SystemPath
        let mount: MountTable.Mount?
    }

    /// With this many paths stuck, the fault lies with their mount and not with single files.
    private static let stallsPerMountMax = 3

    private static let interrupted = TreeError(.failed, "interrupted")

    private let pool: WatchedPool
    private let timeout: Duration
    private let stalls = Mutex<[Stall]>([])

    init(width: Int, timeout: Duration) {
        pool = WatchedPool(label: "quloud.source", width: width, timeout: timeout)
        self.timeout = timeout
    }

    func run<Value: Sendable>(_ body: @escaping @Sendable (Call) throws -> Value) async throws(TreeError) -> Value {
        try await attempt(body).result.get()
    }

    /// Runs `body` for each of `items`, which lie in `directory`. An item that stalls fails alone.
    /// - Throws: when the directory cannot be opened.
    func each<Item: Sendable, Value: Sendable>(
        _ items: [Item], in directory: SystemPath, name: @escaping @Sendable (Item) -> [UInt8],
        _ body: @escaping @Sendable (Item, FileDescriptor, Call) throws -> Value
    ) async throws(TreeError) -> [Result<Value, TreeError>] {
        var results: [Result<Value, TreeError>] = []
        repeat {
            let (rest, batch) = (items[results.count...], Handover<[Result<Value, TreeError>]>())
            let (outcome, isStalled) = await attempt { call in
                try call.touch(directory)
                let folder = try FileSourceTree.openDirectory(directory)
                batch.value.withLock { $0 = [] }
                for item in rest {
                    let result = Self.result {
                        try call.touch(directory + [UInt8(ascii: "/")] + name(item))
                        return try body(item, folder, call)
                    }
                    guard !call.job.isAbandoned else { return }
                    batch.value.withLock { $0?.append(result) }
                }
            }
            let done = batch.value.withLock { $0.take() }
            results += done ?? []
            guard case .failure(let error) = outcome else { break }
            if done == nil, results.isEmpty { throw error }
            let left = items.count - results.count
            results += repeatElement(.failure(error), count: isStalled && done != nil ? min(1, left) : left)
        } while results.count < items.count
        return results
    }

    /// Closes a file without waiting for its mount.
    func close(_ file: FileDescriptor) { pool.detach { try? file.close() } }

    private func attempt<Value: Sendable>(
        _ body: @escaping @Sendable (Call) throws -> Value
    ) async -> (result: Result<Value, TreeError>, isStalled: Bool) {
        let stalled = Handover<TreeError>()
        do {
            let result = try await pool.run { [self] job in
                let stall = Stall(job: job, path: job.subject, mount: MountTable.mount(holding: job.subject))
                stalls.withLock { $0.append(stall) }
                stalled.value.withLock { $0 = error(stall.mount) }
            } _: { [self] job in
                Self.result { try body(Call(job: job, calls: self)) }
            }
            return (result, false)
        } catch {
            return (.failure(stalled.value.withLock { $0 } ?? Self.interrupted), error == .stalled)
        }
    }

    private static func result<Value>(_ body: () throws -> Value) -> Result<Value, TreeError> {
        Result(catching: body).mapError { error in
            error as? TreeError ?? (error as? Errno).map(TreeError.init) ?? TreeError(.failed, "\(error)")
        }
    }

    private func stall(blocking path: SystemPath) -> Stall? {
        let near = stalls.withLock { stalls in
            stalls.removeAll { $0.job.hasEnded }
            return stalls.filter { stall in
                if path.isAt(orBelow: stall.path) { return true }
                guard let mount = stall.mount, path.isAt(orBelow: mount.folder) else { return false }
                return stalls.count { $0.mount == mount } >= Self.stallsPerMountMax
            }
        }
        guard !near.isEmpty else { return nil }
        let mount = MountTable.mount(holding: path)
        return near.first { $0.mount == mount }
    }

    private func error(_ mount: MountTable.Mount?) -> TreeError {
        let place = mount.map { "the file system at \($0.folder.text)" } ?? "the file system"
        return TreeError(
            .failed,
            "\(place) has not responded for \(timeout.components.seconds) s; check the mount, or raise "
                + "[owner] read_timeout")
    }
}

/// A value that is handed over apart from a job's result, which may never come.
private final class Handover<Value: Sendable>: Sendable {
    let value = Mutex<Value?>(nil)
}
