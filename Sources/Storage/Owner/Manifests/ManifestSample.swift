import QuloudCore

/// The share of one snapshot that a rehearsal reads, where all of it would cost too much.
struct ManifestSample: Sendable {
    let partsMax: Int
    /// Chunks of files that are looked for.
    let chunksMax: Int
    /// In `0..<1`. It shifts the choice, so that each rehearsal reads other parts.
    let draw: Double

    /// Evenly spread, and all of them if there are few.
    func choose<Item>(among parts: [Item]) -> [Item] {
        guard parts.count > partsMax else { return parts }
        let step = Double(parts.count) / Double(partsMax)
        return (0..<partsMax).map { parts[min(parts.count - 1, Int((Double($0) + draw) * step))] }
    }
}
