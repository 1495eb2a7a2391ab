import QuloudCore
import Synchronization

/// Moves a backup's progress with the bytes that leave the machine. On a slow line, receipts are minutes apart.
struct SendingProgress: Sendable {
    /// Nobody knows how many bytes on the line secure one of content: that depends on compression, on the replicas and
    /// on other uploads. So the estimate approaches what is under way ever more slowly, and receipts correct it.
    private static let underWayMax: Int64 = 16 << 20

    private(set) var progress = BackupProgress()

    /// The sum of secured and sending bytes does not go back.
    mutating func take(_ new: BackupProgress) {
        let sending = progress.securedBytes + progress.sendingBytes - new.securedBytes
        progress = new
        progress.sendingBytes = max(0, min(sending, new.bytes - new.securedBytes))
    }

    /// Returns whether the progress has changed.
    mutating func note(sent: Int) -> Bool {
        let underWay = min(progress.bytes - progress.securedBytes, Self.underWayMax)
        guard sent > 0, underWay > progress.sendingBytes else { return false }
        let step = (underWay - progress.sendingBytes) * min(Int64(sent), underWay / 2) / underWay
        progress.sendingBytes += step
        return step > 0
    }

    /// Runs `work` with an observer that adds the estimate to what it reports.
    static func showing<Value: Sendable>(
        _ sentBytes: (@Sendable () -> Int)?, _ time: any TimeSource, to observer: @escaping Observer,
        _ work: (@escaping Observer) async throws -> Value
    ) async rethrows -> Value {
        guard let sentBytes else { return try await work(observer) }
        let state = Shared()
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [start = sentBytes()] in
                var counted = start
                while (try? await time.sleep(for: .seconds(1))) != nil {
                    let sent = sentBytes() - counted
                    counted += sent
                    state.estimate.withLock { if $0.note(sent: sent) { observer(.backup($0.progress)) } }
                }
            }
            defer { group.cancelAll() }
            return try await work { activity in
                guard case .backup(let progress) = activity else { return observer(activity) }
                state.estimate.withLock {
                    $0.take(progress)
                    observer(.backup($0.progress))
                }
            }
        }
    }

    /// Reports are made under its lock, so that none overtakes another.
    private final class Shared: Sendable {
        let estimate = Mutex(SendingProgress())
    }
}
