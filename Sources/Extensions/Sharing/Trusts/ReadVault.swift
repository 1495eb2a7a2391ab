import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Reads a vault of somebody else, with the key that its trustees gave.
package struct ReadVault: Sendable {
    private let reader: OwnerContext
    private let trust: VaultTrust
    private let sealing: HeadSealing
    /// Nodes that were away may keep older lists: once one is found, others have this long to show a newer one.
    private static let grace: Duration = .milliseconds(300)

    /// - Parameters:
    ///   - context: of this node, which asks.
    ///   - offer: complete.
    ///   - scratch: a new catalog.
    package init(_ context: OwnerContext, _ offer: VaultOffer, over scratch: any OwnerCatalog) async throws {
        try await self.init(context, offer.trust, secret: offer.secret(), over: scratch)
    }

    package init(_ context: OwnerContext, _ trust: VaultTrust, secret: SecretBytes, over scratch: any OwnerCatalog)
        async throws
    {
        // Keys that own nothing: what is read belongs to somebody else.
        let keys = try OwnerKeys(root: KDF.derive(from: secret, purpose: "reader"))
        (self.trust, reader) = (trust, context.with(keys, over: scratch))
        sealing = VaultPointer.sealing(trust.readerHead, secret)
        await reader.vaults.take(VaultKeys(trust.epoch, secret: secret))
    }

    /// What the vault has, the newest first, and how new that is: the higher the number, the newer.
    /// - Throws: `VaultReadError.nothing`, `HoldersSilent`; `ChunkUnavailable`, `SealError`, `WireError`.
    package func find() async throws -> (number: UInt64, snapshots: [Snapshot]) {
        let survey = HeadSurvey(reader, of: trust.readerHead, wantsEarlier: true)
        let found: VaultPointer? = try await survey.search(as: reader, grace: Self.grace) { newest($0) }
        guard let pointer = found else {
            let here = Set(try await Discovery(reader).holders().map(\.node))
            if let silence = survey.silence(of: here) { throw silence }
            throw VaultReadError.nothing
        }
        let list = try VaultList(encoded: try await ChunkFetcher(reader).bytes(pointer.list))
        for epoch in list.epochs { await reader.vaults.take(epoch) }
        return (pointer.number, list.snapshots)
    }

    package func restore(
        _ snapshot: Snapshot, into target: any RestoreTree, observer: @escaping Observer
    ) async throws -> RestoreProgress {
        try await Restore(reader, target: target, observer: observer).run(snapshot, select: [])
    }

    package func browser() -> SnapshotBrowser { SnapshotBrowser(reader) }

    /// Until when holders have promised to store everything that was read so far.
    package var keptUntil: Timestamp? { reader.seenLeases.end }

    private func newest(_ survey: HeadSurvey) -> VaultPointer? {
        (survey.found + survey.earlier).compactMap { found -> VaultPointer? in
            guard let bytes = try? sealing.open(found.head.sealedContent),
                let pointer = try? VaultPointer.verified(bytes, by: trust.owner), pointer.list.epoch == trust.epoch
            else { return nil }
            return pointer
        }.max { $0.number < $1.number }
    }
}

package enum VaultReadError: Error, Sendable, Equatable {
    /// No node that answered keeps what leads to the vault.
    case nothing
}

extension VaultReadError: ExplainedError {
    package var failure: Failure {
        Failure(
            .notFound, "no online holder has the contents of this vault",
            hint: "try again when the owner's holders are online; if the vault has new keys, run "
                + "`quloud vault request` again")
    }
}
