import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud log verify`: whether a log is what was appended, from its first event on.
package struct LogVerifyRequest: Operation {
    package static let name = "logVerify"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var log: String

    package init(log: String) { self.log = log }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogVerifyReport {
        let (owner, name) = (try node.owner(), try LogName(log))
        let logs = try LogService(owner).requiredLogs()
        let context = owner.context
        try await LogKeeper(context, logs.spool, logs.rules).learn()
        let (result, took) = try await owner.timed { try await LogVerifier(context, logs.spool).run(name) }
        var (damaged, damages) = (result.damaged, result.damages.map(\.failure.message))
        if damaged == 0 {
            // What the batches were compared with: all entries, and the signature under them.
            damages = try await VerifyCustody(context).run().places.map(\.description)
            damaged = damages.count
        }
        let witnessing = try await owner.witnessing()
        return LogVerifyReport(
            log: log, events: result.events, batches: result.batches, fetchedBatches: result.fetched,
            waiting: result.waiting, entries: result.size, root: "\(result.root)", witnesses: witnessing.witnesses,
            cosigned: witnessing.entries, owner: "\(context.keys.headKey)", damaged: damaged, damages: damages,
            seconds: took.inSeconds)
    }
}
