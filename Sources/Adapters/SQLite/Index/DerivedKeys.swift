internal import QuloudCore

/// The keys of the entries that were read last. Each append reads its whole pack, and deriving a key takes three hashes.
final class DerivedKeys {
    private static let countMax = 4096

    private var node: NodeID?
    private var known: [ChunkID: (terms: [UInt8], key: HoldingKey)] = [:]

    /// Nil where the terms do not give it.
    func key(of chunk: ChunkID, own terms: [UInt8], by keys: NodeKeys) -> HoldingKey? {
        if node != keys.id { (node, known) = (keys.id, [:]) }
        if let found = known[chunk], found.terms == terms { return found.key }
        guard let key = RowTerms.key(of: chunk, own: terms, by: keys) else { return nil }
        if known.count >= Self.countMax { known.removeAll(keepingCapacity: true) }
        known[chunk] = (terms, key)
        return key
    }
}
