import QuloudCore

/// An `UploadRun` for new data: whatever is submitted to its stage is sealed, and goes to every destination.
package struct PlacingRun: Sendable {
    package let stage: SealingStage
    private let upload: UploadRun
    private static let sealers = 2

    /// - Parameters:
    ///   - vault: what is placed is sealed for it.
    ///   - needsLittle: only small chunks come, for which there is always some space.
    package init(
        _ context: OwnerContext, vault: VaultKeys, needsLittle: Bool = false, progress: ProgressMeter<BackupProgress>
    ) async throws {
        let memoryLeft = context.settings.memoryMax - 2 * SealingStage.share(of: context.settings.memoryMax)
        upload = try await UploadRun(
            context, to: UploadTarget.all(of: context), for: needsLittle ? .history : .content, memoryMax: memoryLeft
        ) { count, target in
            if target.countsTowardsQuorum { progress.update { $0.replicasConfirmed += count } }
        } concluded: { bytes in
            if bytes > 0 { progress.update { $0.securedBytes += Int64(bytes) } }
        }
        stage = SealingStage(context, vault: vault, run: upload, progress: progress)
    }

    /// Returns once all that was submitted is stored. Nothing may be submitted until `resume`.
    /// - Throws: `BackupError.unplaced`.
    func flush() async throws {
        try await stage.flush()
        let failed = try await upload.flush()
        guard failed == 0 else { throw BackupError.unplaced(chunks: failed) }
    }

    func resume() async { await upload.resume() }

    /// Ends when all that `produce` submits is placed, or given up. The first part to fail stops the others.
    package func placing<Value: Sendable>(
        _ produce: @escaping @Sendable () async throws -> Value
    ) async throws -> (Value, PlacementSummary) {
        try await upload.run { [stage] in
            // The sealers outlast `produce`, which does not wait for the chunks of a file that it gave up.
            try await withThrowingTaskGroup(of: Value?.self) { group in
                for _ in 0..<Self.sealers {
                    group.addTask {
                        try await stage.work()
                        return nil
                    }
                }
                group.addTask {
                    let value = try await produce()
                    stage.close()
                    return value
                }
                guard let value = try await group.reduce(nil, { $0 ?? $1 }) else { throw CancellationError() }
                return value
            }
        }
    }
}
