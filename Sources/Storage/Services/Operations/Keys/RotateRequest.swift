import QuloudCore
import QuloudOwner

/// `quloud key rotate`: new keys for what a vault will hold, and for what it holds if that is wanted.
package struct RotateRequest: Operation {
    package static let name = "rotate"
    package static let fabricNeed = FabricNeed.always

    package var vault: String
    /// Moves what is there, too, and begins no new epoch where an earlier move was interrupted.
    package var reseals: Bool

    package init(vault: String = KeyRing.usual, reseals: Bool = false) {
        self.vault = vault
        self.reseals = reseals
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RotateReport {
        let owner = try node.owner()
        let observer = OperationEvent.observer(emit)
        if reseals { try await owner.requireDisks(to: "re-encrypt the backups") }
        try await owner.rotate(vault, takingEarlier: reseals, observer: observer)
        let (moved, took) = try await owner.timed {
            reseals ? try await owner.reseal(vault, observer: observer) : ResealResult()
        }
        let logs = reseals ? try await logsUnderOldKeys(in: owner.context) : []
        return RotateReport(
            vault: vault, reseals: reseals, snapshots: moved.snapshots, chunks: moved.chunks,
            missingChunks: moved.missing, seconds: took.inSeconds, logsLeft: logs.isEmpty ? nil : logs.sorted())
    }

    private func logsUnderOldKeys(in context: OwnerContext) async throws -> Set<String> {
        guard vault == KeyRing.usual else { return [] }
        let newest = try await context.vaults.all().current(vault)?.id
        var logs: Set<String> = []
        try await context.catalog.liveReferences { references in
            for reference in references where reference.chunks.contains(where: { $0.epoch != newest }) {
                switch reference.subject {
                case .eventLog(let batch), .orphanedBatch(let batch): logs.insert(batch.name)
                case .custodyLog, .share, .vaultList: break
                }
            }
        }
        return logs
    }
}
