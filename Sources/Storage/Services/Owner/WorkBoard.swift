import QuloudCore
import QuloudRuntime
import Synchronization

/// What an owner's node works at now, whoever asked for it, and how far it is.
package final class WorkBoard: Sendable {
    private struct Entry {
        var report: WorkReport
        var pace = Pace()
    }
    private struct State {
        /// The oldest first.
        var entries: [Entry] = []
        var next = 1
    }
    private let state = Mutex(State())
    private let time: any TimeSource
    private let resting: @Sendable () -> Void

    /// - Parameter resting: called whenever the last piece of work has ended.
    package init(_ time: any TimeSource, resting: @escaping @Sendable () -> Void = {}) {
        self.time = time
        self.resting = resting
    }

    /// The oldest first.
    package var work: [WorkReport] {
        let now = time.uptime
        return state.withLock { state in
            state.entries.map { entry in
                var report = entry.report
                report.perSecond = entry.pace.rate(at: now)
                report.secondsLeft = report.progress.timeLeft(entry.pace, at: now)?.inSeconds
                return report
            }
        }
    }

    /// Shows `body` for as long as it takes.
    /// - Parameters:
    ///   - set: that it is about; empty for none.
    ///   - observer: is told what `body` tells, as before.
    package func showing<Value>(
        _ kind: WorkReport.Kind, _ set: String = "", to observer: @escaping Observer,
        _ body: (Shown) async throws -> Value
    ) async throws -> Value {
        let number = state.withLock { state in
            defer { state.next += 1 }
            var report = WorkReport(number: state.next, kind: kind, set: set, startedAt: time.now.milliseconds)
            report.operation = OperationTable.current
            state.entries.append(Entry(report: report))
            return state.next
        }
        defer { end(number) }
        return try await body(Shown(board: self, number: number, told: observer))
    }

    /// One piece of work, for whoever does it.
    package struct Shown: Sendable {
        fileprivate let board: WorkBoard
        fileprivate let number: Int
        fileprivate let told: Observer

        package var observer: Observer {
            { activity in
                if case .progress(let progress) = OperationEvent(activity) {
                    let now = board.time.uptime
                    board.change(number) {
                        $0.report.progress = progress
                        $0.pace.note(progress.measure.done, at: now)
                    }
                }
                told(activity)
            }
        }

        /// nil: for nothing any more.
        func waits(for other: OwnerWork?) { board.change(number) { $0.report.waitsFor = other?.description } }
    }

    private func end(_ number: Int) {
        let isLast = state.withLock { state in
            state.entries.removeAll { $0.report.number == number }
            return state.entries.isEmpty
        }
        if isLast { resting() }
    }

    private func change(_ number: Int, _ change: (inout Entry) -> Void) {
        state.withLock { state in
            guard let index = state.entries.firstIndex(where: { $0.report.number == number }) else { return }
            change(&state.entries[index])
        }
    }
}

/// A piece of work under way.
package struct WorkReport: Codable, Sendable, Equatable {
    package enum Kind: String, Codable, Sendable, CaseIterable {
        case backup, restore, drill, audit, healing

        /// As its progress is told.
        var phase: ProgressReport.Phase {
            switch self {
            case .backup: .backup
            case .restore, .drill: .restore
            case .audit: .audit
            case .healing: .heal
            }
        }
    }
    /// Identifies the work; unique since the daemon started.
    package var number: Int
    /// The id of the operation that it is part of, for `quloud operations`.
    package var operation: Int?
    package var kind: Kind
    /// The backup set; empty if there is none.
    package var set: String
    package var startedAt: Int64
    /// The work that has to finish first; nil if this work is running.
    package var waitsFor: String?
    package var progress: ProgressReport
    /// The rate: bytes for a backup or restore, otherwise copies or chunks; nil if it is not known yet.
    package var perSecond: Double?
    package var secondsLeft: Double?

    package init(number: Int, kind: Kind, set: String = "", startedAt: Int64) {
        (self.number, self.kind, self.set, self.startedAt) = (number, kind, set, startedAt)
        progress = ProgressReport(phase: kind.phase)
    }
}

extension ProgressReport {
    /// What the pace is measured by: bytes where they are what takes time, else replicas or chunks.
    package var measure: (done: Int, total: Int) {
        switch phase {
        case .backup, .restore: (Int(bytes), Int(totalBytes))
        case .audit, .heal: (items, totalItems)
        }
    }

    /// nil while nothing can be said.
    package func timeLeft(_ pace: Pace, at now: Duration) -> Duration? {
        pace.timeLeft(for: measure.total - measure.done, at: now)
    }
}
