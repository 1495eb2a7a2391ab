import QuloudCore

/// Gathers chunks into instalments, in the order in which they were sealed: pure.
struct Packer<Item: Sendable>: Sendable {
    private var items: [Item] = []
    /// What each holder is to get of them, and what they take in memory together.
    private var share = (bytes: 0, requests: 0.0)
    private var memory = 0
    private var openedAt: Duration = .zero
    /// Of one instalment. Several must fit in the run's window, or the line idles.
    var memoryMax: Int

    init(memoryMax: Int) { self.memoryMax = memoryMax }

    /// - Parameter spread: over how many holders it and its like are divided: 1 for a whole chunk.
    mutating func add(_ item: Item, bytes: Int, memory: Int, spread: Int, now: Duration) {
        if items.isEmpty { openedAt = now }
        items.append(item)
        share.bytes += bytes / spread
        share.requests += 1 / Double(spread)
        self.memory += memory
    }

    /// - Parameter bytes: what a holder is to get at once.
    func isFull(at bytes: Int) -> Bool {
        share.bytes >= bytes || share.requests >= Double(Instalment.requestsMax) || memory >= memoryMax
    }

    func hasWaited(_ wait: Duration, now: Duration) -> Bool { !items.isEmpty && now - openedAt >= wait }

    /// Ends the instalment; nil if it is empty.
    mutating func close() -> [Item]? {
        defer { self = Packer(memoryMax: memoryMax) }
        return items.isEmpty ? nil : items
    }
}
