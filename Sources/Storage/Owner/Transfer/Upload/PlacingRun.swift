import QuloudCore

/// An `UploadRun` for new data: whatever is submitted to its stage is sealed, and goes to the destinations of the
/// context's reach. Metadata goes everywhere.
package struct PlacingRun: Sendable {
    package let stage: SealingStage
    private let upload: UploadRun
    private let observer: Observer
    private static let sealers = 2

    /// - Parameters:
    ///   - vault: what is placed is sealed for it.
    ///   - needsLittle: only small chunks come, for which there is always some space.
    ///   - isUrgent: a few chunks that cannot wait for a rate limit, which may need a minute to pay for the last one.
    package init(
        _ context: OwnerContext, vault: VaultKeys, needsLittle: Bool = false, isUrgent: Bool = false,
        progress: ProgressMeter<BackupProgress>? = nil,
        observer: @escaping Observer = { _ in }
    ) async throws {
        self.observer = observer
        let progress = progress ?? ProgressMeter(BackupProgress(), time: context.time) { _ in }
        var targets = UploadTarget.all(of: context)
        for number in targets.indices where isUrgent { targets[number].limits = [] }
        if isUrgent { context.limits.flow?.lift(for: .seconds(30)) }
        let memoryLeft = context.settings.memoryMax - 2 * SealingStage.share(of: context.settings.memoryMax)
        upload = try await UploadRun(
            context, to: targets, for: needsLittle ? .history : .content, memoryMax: memoryLeft,
            within: needsLittle ? .everywhere : context.settings.reach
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
            let result = try await upload.run { [stage] in
                // The sealers outlast `produce`, which does not wait for the chunks of a file that it gave up.
                try await running(beside: Array(repeating: stage.work, count: Self.sealers)) {
                    let value = try await produce()
                    stage.close()
                    return value
                }
            }
            for note in result.summary.notes { observer(.note(note)) }
            try await upload.requireAll()
            return result
        } catch {
            throw upload.explaining(error)
        }
    }
}
