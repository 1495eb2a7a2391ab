/// A snapshot as another backup program lists it.
package struct ForeignSnapshot: Sendable, Equatable {
    /// Stays the same when the snapshot is renamed or tagged.
    package var id: String
    /// What the program's commands take.
    package var name: String
    package var createdAt: Timestamp
    package var host: String
    package var label = ""
    package var tags: [String] = []
    /// What an interrupted backup left.
    package var isPartial = false
    /// Empty if only its contents tell.
    package var paths: [SystemPath] = []
    /// Of all its files, if the list says.
    package var bytes: Int64?

    package init(id: String, name: String, createdAt: Timestamp, host: String) {
        (self.id, self.name, self.createdAt, self.host) = (id, name, createdAt, host)
    }
}

/// What a snapshot's file list tells before any content is read.
package struct ForeignContents: Sendable, Equatable {
    package var paths: [SystemPath]
    package var bytes: Int64 = 0
    package var entries = 0
    package var canBeMounted = true
    /// What it has, or may have, that a mount would not show, such as "hard links".
    package var hiddenByMount: Set<String> = []
    /// What the program gets wrong with either method.
    package var misread: Set<String> = []
    /// Its files belong to users that this process cannot give files to.
    package var hasOtherOwners = false

    package init(paths: [SystemPath]) { self.paths = paths }
}

/// The repository of another backup program. Nothing here writes to it. All methods throw `Failure`.
package protocol ForeignRepository: Sendable {
    /// "restic", "borg" or "quloud-0.1".
    var program: String { get }
    /// Whether it records the folders above a snapshot's paths.
    var recordsParents: Bool { get }

    func snapshots() async throws -> [ForeignSnapshot]
    func contents(of snapshot: ForeignSnapshot) async throws -> ForeignContents
    /// Returns the folder that shows the snapshot, or why this program or machine cannot mount it.
    func mount(_ snapshot: ForeignSnapshot) async throws -> Result<SystemPath, Failure>
    /// Restores the snapshot into the scratch folder, and returns the place.
    func extract(_ snapshot: ForeignSnapshot) async throws -> SystemPath
    /// The scratch folder, and how much of its disk may be used.
    func scratchSpace() async throws -> (folder: SystemPath, bytes: Int64)
    /// Unmounts or removes what was shown last.
    func release() async throws
}
