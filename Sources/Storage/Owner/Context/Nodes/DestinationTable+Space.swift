import QuloudCore

extension DestinationTable {
    /// A warning if `bytes` of new data would not fit at the redundancy of `settings`, unless they compress.
    package func spaceWarning(adding bytes: Int64, with settings: OwnerSettings) -> Note? {
        guard bytes > 0, let least = freeAtPeers.min(), !fitsAtPeers(bytes, with: settings) else { return nil }
        return Note(
            .placingBehind,
            "about \(Wording.bytes(bytes)) of new data may not fit: the fullest holder has "
                + "\(Wording.bytes(least)) left for this node")
    }

    /// The space that each peer has announced.
    var freeAtPeers: [Int64] { records.values.compactMap(\.freeBytes) }

    /// Whether the peers that have announced their space can take their replicas of so much new data.
    func fitsAtPeers(_ bytes: Int64, with settings: OwnerSettings) -> Bool {
        let free = freeAtPeers.map(Double.init).sorted()
        let places = min(settings.owedByPeers, free.count)
        // No holder takes more than one copy, or one piece, of a chunk.
        let share = Double(bytes) / Double(settings.pieces?.needed ?? 1)
        return free.reduce(0, { $0 + min($1, share) }) >= share * Double(places) - 1
    }
}
