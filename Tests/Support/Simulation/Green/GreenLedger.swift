import QuloudCore

/// What the owner may expect to get back, recorded independently of the catalog.
struct GreenLedger {
    /// Folders by their absolute paths.
    typealias Content = [String: GreenSources.Folder]

    /// Every snapshot that was ever made.
    private(set) var contents: [SnapshotID: Content] = [:]
    /// By set and root: the last snapshot made while that root was healthy.
    private(set) var healthy: [String: [String: SnapshotID]] = [:]
    /// Pinned or undeleted, and not unpinned since.
    var pinned: Set<SnapshotID> = []
    /// Events that the node reported as stored on holders, and those that only it has so far.
    var sentEvents: [String] = []
    var waitingEvents: [String] = []

    /// Snapshots that no policy may forget.
    var promised: Set<SnapshotID> { pinned.union(healthy.values.flatMap(\.values)) }

    /// Records a snapshot of the sources as they are now.
    mutating func record(_ snapshot: SnapshotID, of set: String, roots: [String], from sources: GreenSources) {
        contents[snapshot] = Dictionary(uniqueKeysWithValues: roots.map { ($0, sources.visible(in: $0)) })
        for root in roots where sources.isHealthy(root, for: set) { healthy[set, default: [:]][root] = snapshot }
    }

    /// The roots of a set, each as it was last backed up from a healthy source.
    func expected(of set: String) -> Content {
        var content = Content()
        for (root, snapshot) in healthy[set] ?? [:] { content[root] = contents[snapshot]?[root] }
        return content
    }
}
