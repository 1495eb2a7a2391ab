import QuloudCore
import QuloudCrypto
import QuloudOwner

/// Writes down what a vault has, for those to whom trustees give its key.
package struct ListVault: Sendable {
    private let context: OwnerContext

    /// No guard keeps a list once there is a newer one. It leads to every set in its vault, so it has as many copies as
    /// the strongest.
    package init(_ context: OwnerContext) {
        var settings = context.settings
        settings.guardFor = .zero
        settings.quorum = settings.historyCopies
        self.context = context.with(settings)
    }

    /// What tells one state of the vault from another, and how many sets and folders the list has no room for.
    package func state(of record: TrustRecord) async throws -> (digest: String, omitted: Int) {
        let list = try await encoded(record)
        return (SHA256.hash(list.bytes).hex, list.omitted)
    }

    private func encoded(_ record: TrustRecord) async throws -> (bytes: [UInt8], omitted: Int) {
        VaultList.encode(record.vault, of: try await context.vaults.all(), try await context.catalog.snapshots())
    }

    /// Places the list as it is now. It counts once the custody log says so: what comes back is to be proposed.
    /// - Throws: `BackupError.unplaced`.
    package func place(_ record: TrustRecord) async throws -> CustodyFact {
        let (list, vault) = (try await encoded(record).bytes, try await context.vaults.keys(of: record.epoch))
        let progress = ProgressMeter(BackupProgress(), time: context.time) { _ in }
        let run = try await PlacingRun(context, vault: vault, needsLittle: true, progress: progress)
        let (start, _) = try await run.placing {
            try await run.stage.submit(list[...], source: [], purpose: .metadata).value().ref
        }
        return .vaultListed(vault: record.vault, start)
    }

    /// Leaves what leads to the newest list with the nodes that keep it. Returns those that confirmed it.
    @discardableResult
    package func spread(_ record: TrustRecord) async throws -> Set<NodeID> {
        guard let pointer = try await pointer(record) else { return [] }
        let epoch = try await context.vaults.epoch(record.epoch)
        let signing = try epoch.readerHead()
        return try await ReaderHeads(context).spread(
            pointer.signed(by: context.keys.contact),
            sealedBy: VaultPointer.sealing(HeadKey(signing.publicKey), epoch.secret), signedBy: signing,
            with: pointer.list)
    }

    /// The online holders that have a copy of the newest list; `nil` if the record's key has no list yet.
    package func holders(_ record: TrustRecord) async throws -> Set<NodeID>? {
        guard let list = try await pointer(record)?.list else { return nil }
        let offline = HolderStates(try await context.catalog.summary(), in: context).offline
        let replicas = try await context.catalog.replicas(of: [list.id])[list.id, default: []]
        let holders = Set(replicas.filter(\.state.counts).map(\.node)).subtracting(offline)
        return holders.filter { context.kind(of: $0).isInNetwork }
    }

    private func pointer(_ record: TrustRecord) async throws -> VaultPointer? {
        guard let leaf = try await context.catalog.lastLeaf(of: .vaultListed, about: record.vault),
            case .vaultListed(_, let list) = try leaf.entry().fact, list.epoch == record.epoch
        else { return nil }
        return VaultPointer(number: leaf.index, list: list)
    }
}
