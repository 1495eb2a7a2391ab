import QuloudCore
import QuloudOwner

/// A re-encrypted batch gets a second entry in the custody log, with the same events and root. Proofs keep using the first.
extension LogKeeper {
    /// Uploads the batches of earlier epochs again. After an interruption, it continues with those that are left.
    package func reseal() async throws -> ResealResult {
        guard try await context.catalog.custody().isLearnt else { throw CustodyError.unlearnt }
        if try await context.catalog.proposals(limit: .max).contains(where: { $0.entry.kind == .logBatch }) {
            try await write([])
        }
        let epoch = try await context.vaults.current(KeyRing.usual).epoch
        var old: [LogBatch] = []
        try await context.catalog.liveReferences { references in
            for reference in references where reference.chunks.contains(where: { $0.epoch != epoch }) {
                if case .eventLog(let batch) = reference.subject { old.append(batch) }
            }
        }
        var result = ResealResult()
        for page in old.pages(of: Self.stepMax) { result.chunks += try await move(page) }
        result.missing = old.count - result.chunks
        return result
    }

    /// Returns how many could be read.
    private func move(_ old: [LogBatch]) async throws -> Int {
        let now = context.time.now
        let new = try await place(old.map { SpooledBatch(entry: $0, seen: SeenValues(bits: []), closedAt: now) })
            .map(\.entry)
        try Task.checkCancellation()
        guard !new.isEmpty else { return 0 }
        let wanted = min(try await spareHolders(of: old).max() ?? 0, context.settings.spare)
        guard try await spareHolders(of: new).allSatisfy({ $0 >= wanted }) else {
            throw Failure(
                .partly, "the event logs were not re-encrypted, because that would reduce their redundancy",
                hint: "bring more holders online, run `quloud repair`, and run the command again")
        }
        try await write(new.map { CustodyEntry(.logBatch($0), at: now) })
        return new.count
    }

    private func spareHolders(of batches: [LogBatch]) async throws -> [Int] {
        try await context.catalog.chunks(batches.flatMap(\.chunks).map(\.id)).values.map(\.spareNow)
    }
}
