import QuloudCrypto

/// The vaults of an owner, with the secrets of all their epochs: a part of the history, so that the recovery words bring it back.
package struct KeyRing: Sendable {
    package struct Epoch: Sendable {
        package let id: EpochID
        /// The name of its vault. At most 64 bytes.
        package let name: String
        /// Rises with every rotation.
        package let number: UInt32
        package let begunAt: Timestamp
        /// What earlier epochs of the vault hold is being moved here.
        package fileprivate(set) var takesEarlier = false
        /// It is no vault's, but that of a share: others have its secret.
        package fileprivate(set) var isOfShare = false
        /// Of `VaultKeys`.
        package let secret: SecretBytes
        /// Of `Ownership`.
        package let ownership: SecretBytes
        /// Of its `ProofFactors`: those of the root under which it began, for all its epochs.
        package let factors: SecretBytes

        /// Shows later that these were its keys, and tells nothing of them.
        package var commitment: Bytes32 {
            secret.withUnsafeBytes { SHA256.hash(parts: Array("quloud/v1/epoch".utf8), Array($0)) }
        }
    }

    private static let version: UInt8 = 1
    /// Written only when there are stores, so that older releases can read every other ring.
    private static let versionWithStores: UInt8 = 2
    private static let storesMax = 1024
    package static let epochsMax = 4096
    /// Where backups go that name no vault.
    package static let usual = "default"
    /// No vault: lists of snapshots, of a root that was replaced; and shares.
    package static let nameless = ""

    /// In order of id.
    package private(set) var epochs: [Epoch] = []

    /// The secrets of own stores. They open a disk that was away while the recovery phrase changed.
    package private(set) var stores: [NodeID: SecretBytes] = [:]

    package init() {}

    package mutating func keep(_ secret: SecretBytes, of store: NodeID) {
        if stores.count < Self.storesMax { stores[store] = secret }
    }

    /// Of vaults, in order.
    package var names: [String] { Set(epochs.map(\.name)).subtracting([Self.nameless]).sorted() }

    package func epochs(of name: String) -> Set<EpochID> { Set(epochs.filter { $0.name == name }.map(\.id)) }

    /// The newest epoch of a vault.
    package func current(_ name: String) -> Epoch? { epochs.filter { $0.name == name }.max(by: Self.isBefore) }

    /// Two machines may have rotated at the same time: then both know which is the newest.
    private static func isBefore(_ one: Epoch, _ other: Epoch) -> Bool {
        (one.number, one.id) < (other.number, other.id)
    }

    /// Begins the next epoch of a vault, or the first.
    /// - Parameter factors: of the owner.
    package mutating func begin(_ name: String, _ factors: SecretBytes, entropy: any Entropy, at moment: Timestamp)
        -> Epoch
    {
        var id = EpochID(entropy.uint64())
        while epochs.contains(where: { $0.id == id }) { id = EpochID(entropy.uint64()) }
        var (secret, ownership) = (entropy.bytes(VaultKeys.secretCount), entropy.bytes(Ownership.secretCount))
        let epoch = Epoch(
            id: id, name: name, number: (current(name)?.number ?? 0) &+ 1, begunAt: moment,
            secret: SecretBytes(wiping: &secret), ownership: SecretBytes(wiping: &ownership),
            factors: factors)
        add(epoch)
        return epoch
    }

    /// The keys of a new share.
    package mutating func beginShare(_ factors: SecretBytes, entropy: any Entropy, at moment: Timestamp) -> Epoch {
        var epoch = begin(Self.nameless, factors, entropy: entropy, at: moment)
        epoch.isOfShare = true
        epochs = epochs.map { $0.id == epoch.id ? epoch : $0 }
        return epoch
    }

    package var shares: Set<EpochID> { Set(epochs.filter(\.isOfShare).map(\.id)) }

    /// What an id stands for never changes.
    package mutating func add(_ epoch: Epoch) {
        guard !epochs.contains(where: { $0.id == epoch.id }) else { return }
        epochs.append(epoch)
        epochs.sort { $0.id < $1.id }
    }

    /// - Parameter isOver: all was moved.
    package mutating func noteMove(to epoch: EpochID, isOver: Bool) {
        guard let index = epochs.firstIndex(where: { $0.id == epoch }) else { return }
        epochs[index].takesEarlier = !isOver
    }

    /// With the epochs of both.
    package func joined(with other: KeyRing) -> KeyRing {
        var joined = self
        for epoch in other.epochs { joined.add(epoch) }
        for (store, secret) in other.stores { joined.keep(secret, of: store) }
        return joined
    }

    /// Holds secrets: to be sealed at once.
    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 8 + epochs.count * 192)
        writer.put(stores.isEmpty ? Self.version : Self.versionWithStores)
        writer.put(epochs.count, as: UInt16.self)
        for epoch in epochs {
            writer.put(epoch.id.value)
            writer.put(short: epoch.name.utf8)
            writer.put(epoch.number)
            writer.put(epoch.begunAt)
            writer.put(UInt8((epoch.takesEarlier ? 1 : 0) + (epoch.isOfShare ? 2 : 0)))
            for secret in [epoch.secret, epoch.ownership, epoch.factors] {
                secret.withUnsafeBytes { writer.put(raw: $0) }
            }
        }
        if !stores.isEmpty { writer.put(stores.count, as: UInt16.self) }
        for (store, secret) in stores.sorted(by: { $0.key < $1.key }) {
            writer.put(store)
            secret.withUnsafeBytes { writer.put(raw: $0) }
        }
        return writer.bytes
    }

    init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        let version = try reader.integer(UInt8.self)
        guard version == Self.version || version == Self.versionWithStores else { throw .newerVersion(version) }
        let count = Int(try reader.integer(UInt16.self))
        guard count <= Self.epochsMax else { throw .outOfRange("epochs") }
        for _ in 0..<count {
            let id = EpochID(try reader.integer())
            if let last = epochs.last, last.id >= id { throw .outOfRange("order of epochs") }
            let name = try reader.text()
            let (number, begunAt) = (try reader.integer(UInt32.self), try reader.timestamp())
            let flags = try reader.integer(UInt8.self)
            epochs.append(
                Epoch(
                    id: id, name: name, number: number, begunAt: begunAt, takesEarlier: flags & 1 == 1,
                    isOfShare: flags & 2 == 2,
                    secret: SecretBytes(copying: try reader.raw(VaultKeys.secretCount)),
                    ownership: SecretBytes(copying: try reader.raw(Ownership.secretCount)),
                    factors: SecretBytes(copying: try reader.raw(ProofFactors.seedCount))))
        }
        if version == Self.versionWithStores { try readStores(from: &reader) }
        try reader.finish()
    }

    private mutating func readStores(from reader: inout WireReader) throws(WireError) {
        let count = Int(try reader.integer(UInt16.self))
        guard (1...Self.storesMax).contains(count) else { throw .outOfRange("stores") }
        var last: NodeID?
        for _ in 0..<count {
            let store = try reader.id(NodeID.self)
            if let last, last >= store { throw .outOfRange("order of stores") }
            stores[store] = SecretBytes(copying: try reader.raw(NodeKeys.secretCount))
            last = store
        }
    }
}
