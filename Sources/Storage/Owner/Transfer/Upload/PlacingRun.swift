import QuloudCore

/// An `UploadRun` for new data: whatever is submitted to its stage is sealed, and goes to every destination.
package struct PlacingRun: Sendable {
    package let stage: SealingStage
    private let upload: UploadRun
    private let observer: Observer
    private static let sealers = 2

    /// - Parameters:
    ///   - vault: what is placed is sealed for it.
    ///   - needsLittle: only small chunks come, for which there is always some space.
    package init(
        _ context: OwnerContext, vault: VaultKeys, needsLittle: Bool = false, progress: ProgressMeter<BackupProgress>,
        observer: @escaping Observer = { _ in }
    ) async throws {
        self.observer = observer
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
        try await upload.flush()
        try await upload.requireAll()
    }

    func resume() async { await upload.resume() }

    /// Returns when all that `produce` submits is stored somewhere. The first part to fail stops the others.
    /// - Throws: `BackupError.unplaced`, or why no destination could go on.
    package func placing<Value: Sendable>(
        _ produce: @escaping @Sendable () async throws -> Value
    ) async throws -> (value: Value, summary: PlacementSummary) {
        do {
            let result = try await upload.run { try await sealing(produce) }
            for note in result.summary.notes { observer(.note(note)) }
            try await upload.requireAll()
            return result
        } catch {
            throw upload.explaining(error)
        }
    }

    /// The sealers outlast `produce`, which does not wait for the chunks of a file that it gave up.
    private func sealing<Value: Sendable>(_ produce: @escaping @Sendable () async throws -> Value) async throws -> Value
    {
        try await withThrowingTaskGroup(of: Value?.self) { [stage] group in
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
