import QuloudCore
import QuloudPresentation
import QuloudRuntime
import QuloudServices
import Synchronization

/// What somebody had the node do from the page. It goes on when the browser is closed, and ends with the node.
package final class PageJobs: Sendable {
    /// What came of it, in one sentence.
    typealias Result = (String, shortfall: Failure?)
    typealias Work = @Sendable (@escaping Emit) async throws -> Result

    struct Job: Sendable {
        let number: Int
        let title: String
        let warnings = WarningList()
        var note = ""
        /// The status shows how far it is.
        var isShownElsewhere = false
        var outcome: Outcome?
    }
    struct Outcome: Sendable {
        let at: Int64
        let text: String
        var hint = ""
        /// nil if all went well.
        var problem: Failure.Kind?
    }
    private struct State {
        var jobs: [Job] = []
        var next = 1
    }

    private let node: any OperationRunner
    private let state = Mutex(State())
    /// More than anybody means to have done at the same time.
    private static let runningMax = 16
    private static let keptMax = 8

    package init(_ node: any OperationRunner) { self.node = node }

    var all: [Job] { state.withLock { $0.jobs } }

    /// Has the node do it, and returns at once.
    func begin<Wanted: Operation>(
        _ title: String, _ operation: Wanted, text: @escaping @Sendable (Wanted.Report) async throws -> Result
    ) throws(Failure) -> Int {
        try begin(title) { [node] in try await text(try await node.perform(operation, emit: $0)) }
    }

    func begin(_ title: String, _ work: @escaping Work) throws(Failure) -> Int {
        let number: Int? = state.withLock { state in
            guard state.jobs.count(where: { $0.outcome == nil }) < Self.runningMax else { return nil }
            let number = state.next
            state.next += 1
            state.jobs.append(Job(number: number, title: title))
            Task { [self] in
                let outcome = await outcome(of: work, number)
                end(number, outcome)
            }
            return number
        }
        guard let number else {
            throw Failure(.locked, "too many jobs are running", hint: "wait for one to finish, then try again")
        }
        return number
    }

    private func outcome(of work: Work, _ number: Int) async -> Outcome {
        do {
            let (text, shortfall) = try await work { [self] in hear($0, of: number) }
            guard let shortfall else { return Outcome(at: TimeText.current.now, text: text) }
            return Outcome(
                at: TimeText.current.now, text: text + (text.contains("\n") ? "\n" : "; ") + shortfall.message,
                hint: shortfall.hint ?? "",
                problem: shortfall.kind)
        } catch {
            let failure = Failure(explaining: error)
            guard failure != .cancelled else {
                return Outcome(
                    at: TimeText.current.now, text: "cancelled", hint: failure.hint ?? "", problem: .interrupted)
            }
            return Outcome(at: TimeText.current.now, text: failure.message, hint: failure.hint ?? "", problem: .failed)
        }
    }

    private func hear(_ event: OperationEvent, of number: Int) {
        state.withLock { state in
            guard let index = state.jobs.firstIndex(where: { $0.number == number }) else { return }
            state.jobs[index].warnings.add(event)
            switch event {
            case .progress: state.jobs[index].isShownElsewhere = true
            case .note(let note): state.jobs[index].note = note.text
            case .entries: break
            }
        }
    }

    private func end(_ number: Int, _ outcome: Outcome) {
        state.withLock { state in
            if let index = state.jobs.firstIndex(where: { $0.number == number }) { state.jobs[index].outcome = outcome }
            let done = state.jobs.filter { $0.outcome != nil }
            let old = Set(done.dropLast(Self.keptMax).map(\.number))
            state.jobs.removeAll { old.contains($0.number) }
        }
    }
}
