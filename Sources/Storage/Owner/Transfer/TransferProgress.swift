import QuloudCore
import Synchronization

/// Moves the progress of a backup, restore or repair with the bytes that cross the line. On a slow line, finished chunks
/// are minutes apart.
struct TransferProgress: Sendable {
    /// Nobody knows how many bytes on the line finish one of content: that depends on compression, on the replicas and
    /// on other transfers. So the estimate approaches what is under way ever more slowly, and finished chunks correct it.
    private static let underWayMax: Int64 = 16 << 20
    /// Bytes a second. Less is pings and requests, which must not hide a standstill.
    private static let chatter = 1024

    private var latest: Activity?
    /// What `latest` has finished, and what is shown.
    private var (done, shown): (Int64, Int64) = (0, 0)
    /// What `latest` knows of, finished or not. A repair does not know, and shows the bytes on the line.
    private var known: Int64 = 0

    /// Returns the activity with the estimate, which does not go back.
    mutating func take(_ activity: Activity) -> Activity {
        switch activity {
        case .backup(let backup): (done, known) = (backup.securedBytes, backup.bytes)
        case .restore(let restore): (done, known) = (restore.bytes, restore.totalBytes)
        case .heal: known = .max
        case .audit, .note: return activity
        }
        shown = max(done, min(shown, known))
        latest = activity
        return estimated(activity)
    }

    /// Takes the bytes of the last second. Returns nil if the progress has not changed.
    mutating func note(_ traffic: LineTraffic) -> Activity? {
        guard let latest else { return nil }
        let before = shown
        switch latest {
        case .backup: advance(by: traffic.sent)
        case .restore: advance(by: traffic.received)
        default: shown += Int64([traffic.sent, traffic.received].filter { $0 >= Self.chatter }.reduce(0, +))
        }
        return shown > before ? estimated(latest) : nil
    }

    private mutating func advance(by bytes: Int) {
        let (underWay, ahead) = (min(known - done, Self.underWayMax), shown - done)
        guard bytes >= Self.chatter, underWay > ahead else { return }
        shown += (underWay - ahead) * min(Int64(bytes), underWay / 2) / underWay
    }

    private func estimated(_ activity: Activity) -> Activity {
        switch activity {
        case .backup(var backup):
            backup.sendingBytes = shown - done
            return .backup(backup)
        case .restore(var restore):
            restore.arrivingBytes = shown - done
            return .restore(restore)
        case .heal(var heal):
            heal.transferredBytes = shown
            return .heal(heal)
        case .audit, .note: return activity
        }
    }

    /// Runs `work` with a meter, and adds the estimate to the progress that `report` makes of its counts.
    static func showing<Counts: Sendable & Equatable, Value: Sendable>(
        _ start: Counts, _ limits: LinkLimits, _ time: any TimeSource, to observer: @escaping Observer,
        report: @escaping @Sendable (Counts, Observer) -> Void,
        _ work: (ProgressMeter<Counts>) async throws -> Value
    ) async rethrows -> Value {
        guard let traffic = limits.traffic else {
            return try await work(ProgressMeter(start, time: time) { report($0, observer) })
        }
        let (state, reported) = (Shared(), Latest(start))
        let meter = ProgressMeter(start, time: time) { counts in
            reported.set(counts)
            report(counts) { activity in
                if case .note = activity { return observer(activity) }
                state.estimate.withLock { observer($0.take(activity)) }
            }
        }
        return try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { [first = traffic()] in
                var counted = first
                while (try? await time.sleep(for: .seconds(1))) != nil {
                    // The meter holds back a change that closely follows another, and the next may be minutes away.
                    if meter.value != reported.value { meter.update { _ in } }
                    let now = traffic()
                    let new = LineTraffic(sent: now.sent - counted.sent, received: now.received - counted.received)
                    counted = now
                    state.estimate.withLock { if let activity = $0.note(new) { observer(activity) } }
                }
            }
            defer { group.cancelAll() }
            return try await work(meter)
        }
    }

    /// Reports are made under its lock, so that none overtakes another.
    private final class Shared: Sendable {
        let estimate = Mutex(TransferProgress())
    }
}
