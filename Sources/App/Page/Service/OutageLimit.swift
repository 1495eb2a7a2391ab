import QuloudCore
import QuloudServices

/// Ends an operation that makes no progress while the broker is away. A command waits for minutes and says so, but a
/// program sees only silence.
struct OutageLimit: OperationRunner {
    private struct Watch: Sendable {
        var progress: ProgressReport?
        var stalledSince: Duration?

        mutating func take(_ event: OperationEvent, at now: Duration) {
            switch event {
            case .progress(let report) where report != progress:
                progress = report
                stalledSince = stalledSince.map { _ in now }
            // A broker that "has no space" is still passing chunks on.
            case .note(let note) where note.event == .brokerStuck && note.text.hasPrefix("the broker is "):
                stalledSince = stalledSince ?? now
            case .note(let note) where note.event == .brokerWorking: stalledSince = nil
            default: break
            }
        }
    }

    let node: any OperationRunner
    let time: any TimeSource
    /// Enough for a restart of the broker.
    var patience: Duration = .seconds(15)

    func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
        let watch = Latest(Watch())
        let outcome = Promise<Wanted.Report>()
        // Not a child task: a download that several readers share does not end when one of them is cancelled.
        let work = Task {
            do {
                let report = try await node.perform(operation) { event in
                    watch.update { $0.take(event, at: time.uptime) }
                    emit(event)
                }
                outcome.fulfil(.success(report))
            } catch {
                outcome.fulfil(.failure(error))
            }
        }
        defer { work.cancel() }
        while watch.value.stalledSince.map({ time.uptime - $0 < patience }) ?? true {
            if let report = try await time.limit(.seconds(1), { try await outcome.value() }) { return report }
        }
        throw Failure(.fabricUnreachable, "the broker is unreachable", hint: "try again later")
    }
}
