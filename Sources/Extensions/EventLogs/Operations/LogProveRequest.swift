import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud log prove`: shows an event to others.
package struct LogProveRequest: Operation {
    package static let name = "logProve"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var log: String
    package var number: UInt64

    package init(log: String, number: UInt64) { (self.log, self.number) = (log, number) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogProofReport {
        let (owner, name) = (try node.owner(), try LogName(log))
        let logs = try LogService(owner).requiredLogs()
        let context = owner.context.forNewWork()
        try await LogKeeper(context, logs.spool, logs.rules).learn()
        let proof = try await EventProof(of: number, in: name, context, logs.spool)
        // What is handed out holds.
        _ = try proof.check()
        return LogProofReport(text: proof.text)
    }
}
