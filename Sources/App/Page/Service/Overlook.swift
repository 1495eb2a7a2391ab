import QuloudCore
import QuloudPresentation
import QuloudServices
import Synchronization

/// What the page shows now, for a visitor; asked of the node once for all who look at the same time.
final class Overlook: Sendable {
    private let node: any OperationRunner
    private let time: any TimeSource
    let jobs: Jobs
    private let ages: AgesWatch
    private let recent = Mutex<(report: OverviewReport, at: Duration)?>(nil)
    private static let eventsMax = 12
    /// For how long an answer does; longer while the node waits for its broker, and opens its databases for each question.
    private static func patience(_ report: OverviewReport) -> Duration {
        report.status.waiting == nil ? .milliseconds(500) : .seconds(10)
    }

    init(_ node: any OperationRunner, _ jobs: Jobs, _ time: any TimeSource) {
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

    /// Returns when nothing is under way that this began.
    func stop() async {
        await ages.stop()
        await jobs.stop()
    }

    func page(for visitor: Visitor) async throws -> HTML {
        let moment = TimeText.current
        var report = try await report(for: visitor, moment)
        let work = report.status.owner?.work ?? []
        // Where there are millions of copies they come later, by themselves.
        report.friends = try await friends(within: .milliseconds(150))
        guard visitor == .letIn else {
            return OverviewPage(report, work.map(WorkLine.init), for: visitor, moment).html
        }
        let events = try await node.perform(EventsRequest(limit: Self.eventsMax)) { _ in }
        return OverviewPage(report, work.map(WorkLine.init) + asked(moment), events, for: visitor, moment)
            .html
    }

    private func read() async throws -> OverviewReport {
        let now = time.uptime
        if let recent = recent.withLock({ $0 }), now - recent.at < Self.patience(recent.report) { return recent.report }
        let report = try await node.perform(OverviewRequest()) { _ in }
        recent.withLock { $0 = (report, now) }
        return report
    }

    /// What somebody had done from here, the newest first.
    private func asked(_ moment: TimeText) -> [WorkLine] {
        jobs.all.reversed().compactMap { job in
            guard let outcome = job.outcome else {
                guard !job.isShownElsewhere else { return nil }
                return WorkLine(title: job.title, text: job.note.isEmpty ? "Starting…" : job.note.sentence)
            }
            return WorkLine(
                title: "\(job.title), \(moment.words(outcome.at))", text: outcome.text.sentence, tone: outcome.tone,
                hint: outcome.hint, isUnderWay: false)
        }
    }
}
