import QuloudCore
import QuloudDatabases
import QuloudEventLogs
import QuloudPresentation
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// `GET /api/v1/overview`: what the web UI shows at a glance, in one answer.
struct OverviewState: Encodable {
    let headline: String
    /// "good", "attention" or "loss".
    let tone: String
    let host: String
    let version: String
    /// The node's clock.
    let now: Int64
    /// The abbreviation of the time zone that schedules go by.
    let timeZone: String
    /// Its name, such as "Europe/Berlin", if the machine gives one.
    let timeZoneName = LocalTime.zoneName
    let utcOffsetMinutes: Int
    let status: StatusReport
    let friends: [FriendOverview]
    var work: [WorkLine]
    /// What was started from the web UI, the newest last.
    var jobs: [JobState] = []
    let databases: [DatabaseReport]
    let logs: [LogReport]

    /// - Parameter report: as the visitor may see it, examined.
    init(_ report: OverviewReport, host: String, version: String, _ time: TimeText) {
        (status, friends, databases, logs) = (report.status, report.friends, report.databases, report.logs)
        (headline, now, self.host, self.version) = (status.headline(time), time.now, host, version)
        timeZone = LocalTime.zone(at: time.now / 1000)
        utcOffsetMinutes = LocalTime.offsetMinutes(at: time.now / 1000)
        work = (status.owner?.work ?? []).map(WorkLine.init)
        tone =
            switch status.findings.worst {
            case .good, .note: "good"
            case .attention: "attention"
            case .loss: "loss"
            }
    }

    /// Lets the lines of work be paused and cancelled, and adds one for each operation that reports no progress.
    mutating func add(_ operations: [OperationReport]) {
        let shown = status.owner?.work ?? []
        for report in operations {
            let operation = report.operation
            if let index = shown.lastIndex(where: { $0.operation == operation.id }), !operation.isPaused {
                work[index].operation = operation
            } else if operation.isPaused || operation.origin == .page && operation.canPause
                || now - operation.startedAt >= 2000
            {
                work.append(WorkLine(operation))
            }
        }
    }

    /// Changes when the overview looks different, and not merely because time passes.
    var digest: String {
        let sets = (status.owner?.sets ?? []).map { "\($0.name) \($0.snapshots) \($0.lastAt ?? 0) \($0.isRunning)" }
        let peers = friends.map { "\($0.node) \($0.keepsForUsBytes ?? 0) \($0.keptHereBytes ?? 0) \($0.days)" }
        let rest =
            status.findings.map(\.text) + work.map { "\($0.text) \($0.operation?.id ?? 0)" }
            + jobs.map { "\($0.job) \($0.isDone)" }
        let stores = (status.owner?.stores ?? []).map { "\($0.name) \($0.state) \($0.lackingChunks) \($0.mayUnplug)" }
        return ([headline] + sets + peers + stores + rest).joined(separator: "\n")
    }
}

/// What came of something that was asked for.
struct JobState: Encodable {
    let job: Int
    let title: String
    let isDone: Bool
    let text: String
    let hint: String
    /// Whether something is to be done about it.
    let hasProblem: Bool
    /// It did its work, but not all of it.
    let isPartial: Bool
    let isCancelled: Bool
    let warnings: [String]
    let finishedAt: Int64?
    /// The overview's `work` shows how far it is.
    let hasProgress: Bool

    init(_ job: PageJobs.Job) {
        (self.job, title, isDone) = (job.number, job.title, job.outcome != nil)
        (text, hint) = (job.outcome?.text ?? job.note, job.outcome?.hint ?? "")
        (hasProblem, isPartial) = (job.outcome?.problem != nil, job.outcome?.problem == .partly)
        isCancelled = job.outcome?.problem == .interrupted
        (warnings, finishedAt, hasProgress) = (job.warnings.lines, job.outcome?.at, job.isShownElsewhere)
    }
}
