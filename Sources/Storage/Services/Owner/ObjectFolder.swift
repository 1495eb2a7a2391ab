import QuloudCore
import QuloudOwner

/// The objects of one vault, which status treats as one backup.
struct ObjectFolder {
    /// A new version has only its own group counted again.
    private static let groupSize = 64

    let path: TreePath
    /// The newest version of each object, in the order of their first versions.
    let newest: [Snapshot]

    /// - Parameter snapshots: oldest first.
    static func all(in snapshots: [Snapshot]) -> [ObjectFolder] {
        var places: [[TreePath]: Int] = [:]
        var newest: [Snapshot] = []
        for snapshot in snapshots where snapshot.isOfObject {
            if let place = places[snapshot.roots] {
                newest[place] = snapshot
            } else {
                places[snapshot.roots] = newest.count
                newest.append(snapshot)
            }
        }
        let folders = Dictionary(grouping: newest) { $0.roots.first?.parent ?? .base }
        return folders.map { ObjectFolder(path: $0.key, newest: $0.value) }.sorted { $0.path < $1.path }
    }

    func facts(_ survey: RestoreSurvey, wanting settings: OwnerSettings) async throws -> RecoverabilityFacts {
        let name = PathText.text(SystemPath().appending(path))
        var facts = RecoverabilityFacts(.folders, name, survey.facts(content: [:]), settings)
        facts.wholeAt = newest.map(\.createdAt).max()
        for group in newest.pages(of: Self.groupSize) {
            let census = try await survey.census(of: group)
            facts.copies.content.add(census.content)
            facts.copies.index.add(census.manifest)
            facts.isExact = facts.isExact && census.isExact
        }
        return facts
    }
}
