import QuloudCore

/// `quloud log verify`: whether a log is what was appended, from its first event on.
package struct LogVerifyRequest: Operation {
    package static let name = "logVerify"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var log: String

    package init(log: String) { self.log = log }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LogVerifyReport {
        let (owner, name) = (try node.owner(), try LogName(log))
        let logs = try LogService(owner).requiredLogs()
        let context = owner.context.forNewWork()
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

package struct LogVerifyReport: Codable, Sendable, Equatable {
    package var log: String
    /// In batches that the custody log names.
    package var events: UInt64
    package var batches: UInt64
    /// Those that holders gave back.
    package var fetchedBatches: Int
    /// Events that only this machine vouches for yet.
    package var waiting: Int
    /// Of the custody log, and what its tree hashes to.
    package var entries: UInt64
    package var root: String
    /// Friends' nodes that signed the custody log within a day, and how many of its entries at most.
    package var witnesses: Int
    package var cosigned: Int
    /// The key that signs it, for `quloud log check --owner`.
    package var owner: String
    /// Places that are not as they were written, and the first of them in words.
    package var damaged: Int
    package var damages: [String]
    package var seconds: Double
}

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

package struct LogProofReport: Codable, Sendable, Equatable {
    /// Of the file.
    package var text: String
}
