import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices

/// The node's part of `quloud vault index`: fetches the texts of a vault into its index on this machine.
package struct IndexVaultRequest: Operation {
    package static let name = "index-vault"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var vault: String
    /// The text of a contact card, or a name; nil for this node's own vault if it has one, and else anybody's.
    package var owner: String?
    /// Those that the caller has.
    package var converters: Set<Converter>

    package init(_ vault: String, of owner: String? = nil, for converters: Set<Converter> = []) {
        (self.vault, self.owner, self.converters) = (vault, owner, converters)
    }

    package struct Report: Codable, Sendable, Equatable {
        let index: IndexName
        let counts: TextIndexReport
        let isComplete: Bool
        let fingerprint: String
        let backedUpAt: Int64?
        let fetchedAt: Int64
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report {
        let search = try node.extensions.required(SearchExtension.self)
        guard let indexes = search.indexes else { throw Failure(.failed, "this node cannot store a search index") }
        let (card, files) = try await open(in: node, search)
        let now = try node.owner().context.time.now
        let name = IndexName(vault: vault, owner: card.map(IndexName.owner))
        // Without a card to choose by, the trustees offered only this one.
        if let card, owner.flatMap({ try? ContactCard(text: $0) }) == nil {
            for other in try await indexes.names(of: vault) where other != name {
                try await indexes.open(other).closing { index in
                    if try await index.setting(.owner) == card.name { try await index.set(.isSuperseded, to: "yes") }
                }
            }
        }
        return try await indexes.open(name).closing { index in
            if let card {
                try await index.set(.owner, to: card.name)
                try await index.set(.isSuperseded, to: "no")
            }
            let fetched = try await Indexer(index).fetch(files.newest, for: converters)
            let counts = TextIndexReport(
                vault: vault, owner: card?.name, read: fetched.read, removed: fetched.removed, skipped: fetched.skipped,
                skippedCount: fetched.skippedCount, undecoded: fetched.undecoded)
            return Report(
                index: name, counts: counts, isComplete: fetched.isComplete, fingerprint: files.newest.fingerprint,
                backedUpAt: files.backedUpAt?.milliseconds, fetchedAt: now.milliseconds)
        }
    }

    private func open(in node: NodeServices, _ search: SearchExtension) async throws -> (ContactCard?, BrowsedVault) {
        let service = try node.owner()
        if owner == nil, let own = try await BrowsedVault(own: vault, of: service.context, in: service.browser) {
            return (nil, own)
        }
        do {
            return try await search.openShared(vault, owner, node)
        } catch let failure as Failure where failure.kind == .notFound && owner == nil {
            let unknown = VaultError.unknown(vault).failure
            throw Failure(unknown.kind, "\(unknown.message), and \(failure.message)", hint: failure.hint)
        }
    }
}

extension IndexName {
    static func owner(_ card: ContactCard) -> String { String(card.signingKey.hex.prefix(32)) }
}
