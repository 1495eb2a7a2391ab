import QuloudCore

extension DestinationTable {
    /// A warning if `bytes` of new data would not fit at the redundancy of `settings`, unless they compress.
    package func spaceWarning(adding bytes: Int64, with settings: OwnerSettings) -> Note? {
        let free = records.values.compactMap(\.freeBytes).map(Double.init).sorted()
        guard bytes > 0, let least = free.first else { return nil }
        let places = Double(min(settings.owedByPeers, free.count))
        // No holder takes more than one copy, or one piece, of a chunk.
        let share = Double(bytes) / Double(settings.pieces?.needed ?? 1)
        guard free.reduce(0, { $0 + min($1, share) }) < share * places else { return nil }
        return Note(
            .placingBehind,
            "about \(Wording.bytes(bytes)) of new data may not fit: the fullest holder has "
                + "\(Wording.bytes(Int64(min(least, 1e18)))) left for this node")
    }
}
