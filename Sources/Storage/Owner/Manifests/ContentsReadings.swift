import QuloudCore

/// The readings of a node, kept between the requests for their pages. They share one capacity for slices.
actor ContentsReadings {
    /// Where a reading stands.
    private struct Place: Equatable {
        let manifest: ChunkID
        let top: TreePath
        let position: ContentsPage.Position?
    }

    private let capacity: Int
    private let time: any TimeSource
    /// Oldest first.
    private var waiting: [(place: Place, since: Duration, reading: ContentsReading)] = []
    private var working = 0

    private static let waitingMax = 4
    /// After this, a reading counts as abandoned.
    private static let patience: Duration = .seconds(60)

    init(capacity: Int, time: any TimeSource) { (self.capacity, self.time) = (capacity, time) }

    /// Goes on with the reading that ended at `start`, or begins one there.
    func page(
        of top: TreePath, in index: ManifestIndex, named manifest: ChunkID, from start: ContentsPage.Position?,
        loading load: @escaping ContentsReading.Load
    ) async throws -> ContentsPage {
        working += 1
        defer { working -= 1 }
        let place = Place(manifest: manifest, top: top, position: start)
        waiting.removeAll { time.uptime - $0.since > Self.patience && $0.place != place }
        if let found = waiting.firstIndex(where: { $0.place == place }) {
            // What was begun earlier may have failed for a reason that is gone.
            if let page = try? await page(of: waiting.remove(at: found).reading, at: place, load) { return page }
            try Task.checkCancellation()
        }
        return try await page(of: try await ContentsReading(top, in: index, from: start), at: place, load)
    }

    func clear() { waiting = [] }

    private func page(
        of reading: consuming ContentsReading, at place: Place, _ load: @escaping ContentsReading.Load
    ) async throws -> ContentsPage {
        let share = capacity / (waiting.count + working)
        for index in waiting.indices { waiting[index].reading.resize(to: share) }
        reading.resize(to: share)
        let page = try await reading.page(loading: load)
        guard let next = page.next else { return page }
        if waiting.count >= Self.waitingMax { waiting.removeFirst() }
        waiting.append((Place(manifest: place.manifest, top: place.top, position: next), time.uptime, reading))
        return page
    }
}
