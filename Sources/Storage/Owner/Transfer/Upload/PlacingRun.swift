import QuloudCore

/// One run that places chunks: whatever is submitted to its stage is sealed and goes to holders, who answer to a mailbox of its own.
package struct PlacingRun: Sendable {
    package let stage: SealingStage
    private let destinations: Destinations
    private let releaseLock: ReleaseLock
    private static let sealers = 2

    /// - Parameters:
    ///   - vault: what is placed is sealed for it.
    ///   - needsLittle: as for `Placer`.
    package init(
        _ context: OwnerContext, vault: VaultKeys, needsLittle: Bool = false, progress: ProgressMeter<BackupProgress>
    ) async throws {
        releaseLock = context.releaseLock
        let memoryLeft = context.settings.memoryMax - 2 * SealingStage.share(of: context.settings.memoryMax)
        destinations = try await Destinations(
            context, memoryMax: memoryLeft, needsLittle: needsLittle, progress: progress)
        stage = SealingStage(context, vault: vault, destinations: destinations, progress: progress)
    }

    /// Returns once all that was submitted is stored. Nothing may be submitted until `resume`.
    /// - Throws: `BackupError.unplaced`.
    func flush() async throws {
        try await stage.flush()
        let failed = try await destinations.flush()
        guard failed == 0 else { throw BackupError.unplaced(chunks: failed) }
    }

    func resume() async throws { try await destinations.resume() }

    private enum Part<Value: Sendable>: Sendable {
        case produced(Value)
        case placed(PlacementSummary)
        case sealed
    }

    /// Ends when all that `produce` submits is placed, or given up. The first part to fail stops the others.
    package func placing<Value: Sendable>(
        _ produce: @escaping @Sendable () async throws -> Value
    ) async throws -> (Value, PlacementSummary) {
        try await withThrowingTaskGroup(of: Part<Value>.self) { group in
            group.addTask { [destinations, releaseLock] in .placed(try await releaseLock.uploading(destinations.run)) }
            for _ in 0..<Self.sealers {
                group.addTask { [stage] in
                    try await stage.work()
                    return .sealed
                }
            }
            group.addTask { [stage] in
                let value = try await produce()
                stage.close()
                return .produced(value)
            }
            var (produced, summary, sealing) = (Value?.none, PlacementSummary(), Self.sealers)
            for try await part in group {
                switch part {
                case .produced(let value): produced = value
                case .placed(let placed): summary = placed
                case .sealed:
                    // Not when `produce` ends: it does not wait for the chunks of a file that it gave up.
                    sealing -= 1
                    if sealing == 0 { await destinations.close() }
                }
            }
            guard let produced else { throw CancellationError() }
            return (produced, summary)
        }
    }
}
