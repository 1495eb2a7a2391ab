import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud log trim`: lets old events go.
package struct LogTrimRequest: Operation {
    package static let name = "logTrim"
    package static let fabricNeed = FabricNeed.always

    package var log: String
    /// Batches that were closed before may go, whatever time their events say. Milliseconds since 1970-01-01 UTC.
    package var before: Int64

    package init(log: String, before: Int64) { (self.log, self.before) = (log, before) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogReport {
        let (owner, name, moment) = (try node.owner(), try LogName(log), Timestamp(milliseconds: before))
        try await EventLogExtension.requireOfUser(log, isTrim: true, in: node)
        // Nobody means a year that has not come; and nothing brings the events back.
        guard moment <= owner.context.time.now else {
            throw Failure(
                .usage, "--before is in the future, which would delete every event", hint: "give a time in the past")
        }
        try await LogService(owner).trim(name, before: moment, observer: OperationEvent.observer(emit))
        guard let report = try await LogsRequest().run(in: node, emit: emit).first(where: { $0.name == log }) else {
            throw LogError.unknown(name)
        }
        return report
    }
}
