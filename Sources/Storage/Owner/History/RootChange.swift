import QuloudCore
import QuloudCrypto

/// Gives an owner other keys, and so other recovery words. Nothing but the list of snapshots is placed anew: what was sealed before can be
/// read, proved and let go by the key ring, which moves under the new keys in the same transaction as the first head that they sign.
/// Whatever is backed up from then on is sealed in new epochs.
package struct RootChange: Sendable {
    private let former: OwnerContext
    private let next: OwnerContext

    package init(_ context: OwnerContext, to keys: OwnerKeys) {
        former = context
        next = context.with(keys)
    }

    /// The catalog belongs to the new keys when it returns, and to the old ones when it throws.
    /// - Throws: `RootChangeError`, `HistoryError`, `BackupError.unplaced`.
    package func run() async throws -> HeadCopies {
        guard let last = try await former.catalog.head() else { throw RootChangeError.noHistory }
        try await HistoryGuard(former).check()
        try await former.vaults.rotateAll(for: next.keys)
        try await next.vaults.succeed(former.vaults)
        try await FileKeeper(former).handOver(to: next)
        let written = try await HistoryWriter(next).write(.keys)
        // Those were heads of other keys, so a holder that has none of the new ones has lost nothing.
        let keepers = (try? await next.catalog.acknowledgedHeads().keys).map(Set.init) ?? []
        try? await next.catalog.noteHead(last.sequence, keptBy: [], notBy: keepers)
        // From here on nothing undoes it. What is not told now, the schedule tells.
        let copies = (try? await HeadKeeper(next).spread(written.head)) ?? HeadCopies()
        // While too few have the new head, the old words must lead somewhere.
        if copies.kept.count >= min(next.settings.copies, try await next.holdingNodes().count) {
            try? await HeadKeeper(former).takeLeave(
                after: last, for: next.keys.headKey, at: copies.kept.filter { next.destinations[$0].kind.isInNetwork })
        }
        return copies
    }
}

package enum RootChangeError: Error, Sendable, Equatable {
    case noHistory
}

extension RootChangeError: ExplainedError {
    package var failure: Failure {
        Failure(
            .failed, "cannot replace the recovery phrase: nothing has been backed up yet",
            hint: "create a new node instead, with `quloud init --data-dir DIR`")
    }
}
