import QuloudCore
import QuloudPresentation
import QuloudServices
import Synchronization

/// What the page shows now, for a visitor; asked of the node once for all who look at the same time.
final class Overlook: Sendable {
    private let node: any OperationRunner
    private let time: any TimeSource
    let jobs: PageJobs
    private let ages: AgesWatch
    private let recent = Mutex<(report: OverviewReport, at: Duration)?>(nil)
    /// For how long an answer does.
    private static let freshness: Duration = .milliseconds(500)

    init(_ node: any OperationRunner, _ jobs: PageJobs, _ time: any TimeSource) {
        (self.node, self.jobs, self.time) = (node, jobs, time)
        ages = AgesWatch(node, time)
    }

    /// As the visitor may see it, with findings.
    func report(for visitor: Visitor, _ moment: TimeText) async throws -> OverviewReport {
        var report = try await read().shown(to: visitor)
        report.status = report.status.examined(moment)
        return report
    }

    /// With how old the proofs are, as far as that is known by then.
    func friends(within patience: Duration) async throws -> [FriendOverview] {
        var friends = try await read().friends
        let ages = await ages.read(within: patience)
        for index in friends.indices { friends[index].proofAges = ages[friends[index].node] ?? [] }
        return friends
    }

    func stop() async { await ages.stop() }

    func state(for visitor: Visitor, host: String, version: String) async throws -> OverviewState {
        let moment = TimeText.current
        var report = try await report(for: visitor, moment)
        // Where there are millions of copies they come later, by themselves.
        report.friends = try await friends(within: .milliseconds(150))
        var state = OverviewState(report, host: host, version: version, moment)
        guard visitor == .letIn else { return state }
        state.jobs = jobs.all.map(JobState.init)
        state.add((try? await node.perform(OperationsRequest()) { _ in }) ?? [])
        return state
    }

    /// After an action, whose effect the next answer has to show.
    func forget() { recent.withLock { $0 = nil } }

    private func read() async throws -> OverviewReport {
        let now = time.uptime
        if let recent = recent.withLock({ $0 }), now - recent.at < Self.freshness { return recent.report }
        let report = try await node.perform(OverviewRequest()) { _ in }
        recent.withLock { $0 = (report, now) }
        return report
    }
}
