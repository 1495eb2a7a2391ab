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
        let context = owner.context
        try await LogKeeper(context, logs.spool, logs.rules).learn()
        var proof = try await EventProof(of: number, in: name, context, logs.spool)
        if proof.cosigners.isEmpty, node.isRunning {
            try await askWitnesses(of: owner)
            proof = try await EventProof(of: number, in: name, context, logs.spool)
        }
        // What is handed out holds.
        _ = try proof.check()
        return LogProofReport(text: proof.text, witnesses: proof.cosigners.count)
    }

    /// A proof does not wait for a broker that is away: it is valid without witnesses, and says how many it has.
    private func askWitnesses(of owner: OwnerService) async throws {
        let done = Promise<Void>()
        let asking = Task {
            try? await owner.askWitnesses()
            done.fulfil(.success(()))
        }
        defer { asking.cancel() }
        try await done.wait(atMost: .seconds(5), owner.context.time)
    }
}
