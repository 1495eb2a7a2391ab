import QuloudCore
import QuloudCrypto

/// The owner's key ring, as the catalog keeps it. What is sealed in an epoch is sealed only once the catalog has the epoch.
package actor Vaults {
    private let owner: OwnerKeys
    private let catalog: any SnapshotCatalog
    private let time: any TimeSource
    private let entropy: any Entropy
    private var ring: KeyRing?
    private struct Keys {
        let vault: VaultKeys
        /// `nil` for what others own.
        let ownership: Ownership?
    }
    private var keys: [EpochID: Keys]
    /// Of chunks that others own.
    private var given: [ChunkID: ReadKey] = [:]
    /// One change after the other.
    private let turn = AsyncLock()

    init(_ owner: OwnerKeys, catalog: any SnapshotCatalog, time: any TimeSource, entropy: any Entropy) {
        self.owner = owner
        self.catalog = catalog
        self.time = time
        self.entropy = entropy
        keys = [owner.own.epoch: Keys(vault: owner.own, ownership: owner.ownership)]
    }

    /// - Throws: `UnknownEpoch`, `CatalogError`.
    package func keys(of epoch: EpochID) async throws -> VaultKeys { try await found(epoch).vault }

    /// - Throws: as `keys`.
    package func ownership(of epoch: EpochID) async throws -> Ownership {
        guard let ownership = try await found(epoch).ownership else { throw UnknownEpoch(epoch: epoch) }
        return ownership
    }

    /// Takes what somebody else gave: to fetch and open, and no more.
    package func take(_ vault: VaultKeys) { keys[vault.epoch] = Keys(vault: vault, ownership: nil) }
    func take(_ keys: [ReadKey]) { for key in keys { given[key.chunk] = key } }

    private func found(_ epoch: EpochID) async throws -> Keys {
        if let known = keys[epoch] { return known }
        return derived(try await self.epoch(epoch))
    }

    /// With its secrets.
    package func epoch(_ id: EpochID) async throws -> KeyRing.Epoch {
        guard let found = try await all().epochs.first(where: { $0.id == id }) else { throw UnknownEpoch(epoch: id) }
        return found
    }

    package func right(to chunks: [ChunkHandle]) async throws -> ReadRight {
        var (vaults, single): ([ChunkID: VaultKeys], [ChunkID: ReadKey]) = ([:], [:])
        for chunk in chunks {
            if let key = given[chunk.id] {
                single[chunk.id] = key
            } else {
                vaults[chunk.id] = try await keys(of: chunk.epoch)
            }
        }
        return ReadRight(vaults, single: single)
    }

    package func claims(to chunks: [ChunkHandle]) async throws -> ClaimRight {
        var owned: [ChunkID: Ownership] = [:]
        for chunk in chunks { owned[chunk.id] = try await ownership(of: chunk.epoch) }
        return ClaimRight(owned)
    }

    /// What is to be sealed in a vault now. One that is not there yet is begun.
    /// - Throws: `VaultError` when it cannot be called that.
    package func current(_ name: String) async throws -> VaultKeys {
        guard (1...64).contains(name.utf8.count), name.plain(sizeMax: 64) == name else { throw VaultError.badName }
        if let epoch = try await all().current(name) { return derived(epoch).vault }
        return try await changing { ring in
            let epoch =
                ring.current(name) ?? ring.begin(name, self.owner.factors, entropy: self.entropy, at: self.time.now)
            return self.derived(epoch).vault
        }
    }

    /// Begins the next epoch of a vault. It is to be in the history before anything else happens.
    /// - Parameter takingEarlier: what is there will be moved, too. Then none is begun while an earlier move is not over.
    /// - Throws: `VaultError` when there is no such vault.
    package func rotate(_ name: String, takingEarlier: Bool = false) async throws {
        let isKnown = try await changing { ring in
            guard name != KeyRing.nameless, let newest = ring.current(name) else { return false }
            guard !takingEarlier || !newest.takesEarlier else { return true }
            let next = ring.begin(name, self.owner.factors, entropy: self.entropy, at: self.time.now)
            if takingEarlier { ring.noteMove(to: next.id, isOver: false) }
            return true
        }
        guard isKnown else { throw VaultError.unknown(name) }
    }

    /// Begins the keys of a new share. They are to be in the history before anybody else has them.
    package func beginShare() async throws -> KeyRing.Epoch {
        let epoch = try await changing { ring in
            ring.beginShare(self.owner.factors, entropy: self.entropy, at: self.time.now)
        }
        _ = derived(epoch)
        return epoch
    }

    /// All that a vault has is in its newest epoch.
    func noteMoved(_ name: String) async throws {
        try await changing { ring in for epoch in ring.epochs(of: name) { ring.noteMove(to: epoch, isOver: true) } }
    }

    package func keep(_ secret: SecretBytes, of store: NodeID) async throws {
        try await changing { $0.keep(secret, of: store) }
    }

    /// Takes the epochs of a list of snapshots, which may be of another machine.
    package func join(_ sealed: [UInt8]) async throws {
        let other = try owner.openRing(sealed)
        try await changing { $0 = $0.joined(with: other) }
    }

    /// Begins the next epoch of every vault, for an owner that will have other keys. Until then this one knows what is sealed with them.
    func rotateAll(for next: OwnerKeys) async throws {
        try await changing { ring in
            for name in ring.names { _ = ring.begin(name, next.factors, entropy: self.entropy, at: self.time.now) }
            ring.add(next.ownEpoch(at: self.time.now))
        }
    }

    /// Takes over from the keys that this owner had before. The catalog is to have it with the first head under the new ones.
    func succeed(_ former: Vaults) async throws {
        var taken = try await former.all()
        taken.add(former.owner.ownEpoch(at: time.now))
        ring = taken
    }

    /// For a list of snapshots.
    func sealed() async throws -> [UInt8] { try owner.sealRing(try await all()) }

    package func all() async throws -> KeyRing {
        if let ring { return ring }
        let kept = try await catalog.ring()
        let loaded = try kept.map(owner.openRing) ?? KeyRing()
        // Somebody else may have loaded and changed it meanwhile.
        if let ring { return ring }
        ring = loaded
        return loaded
    }

    private func changing<Value>(_ change: (inout KeyRing) -> Value) async throws -> Value {
        try await turn.lock()
        defer { turn.unlock() }
        var changed = try await all()
        let before = changed.encoded
        let value = change(&changed)
        if changed.encoded != before {
            guard changed.epochs.count <= KeyRing.epochsMax else { throw VaultError.tooMany }
            try await catalog.keepRing(owner.sealRing(changed))
            ring = changed
        }
        return value
    }

    private func derived(_ epoch: KeyRing.Epoch) -> Keys {
        if let known = keys[epoch.id] { return known }
        let made = Keys(
            vault: VaultKeys(epoch.id, secret: epoch.secret),
            ownership: Ownership(secret: epoch.ownership, factors: epoch.factors))
        keys[epoch.id] = made
        return made
    }
}

extension OwnerContext {
    /// For chunks of one epoch.
    func sealer(for vault: VaultKeys) async throws -> ChunkSealer {
        try ChunkSealer(
            keys: vault, proofs: try await vaults.ownership(of: vault.epoch).proofs,
            compressionLevel: settings.compressionLevel)
    }
}
