/// Writes to this machine's folders without ever destroying a file. It runs as root where it is installed, and otherwise
/// with this process's rights.
package protocol RestoreHelper: Sendable {
    /// Whether the work is root's, within a fence.
    var isPrivileged: Bool { get }
    /// nil if it has only this process's rights, and no limits of its own.
    func fence() async throws(TreeError) -> RestoreFence?
    func begin(_ plan: UndoablePlan) async throws(TreeError) -> any UndoableTree
    /// Those that can still be undone, the newest first.
    func restores() async throws(TreeError) -> [UndoableRestore]
    func undo(_ id: String) async throws(TreeError) -> UndoReport
    /// Makes an empty folder for this process, in one that exists.
    func makeFolder(_ path: SystemPath) async throws(TreeError)
    /// Takes read-only snapshots of the btrfs subvolumes that hold these folders.
    func freeze(_ folders: [SystemPath]) async throws(TreeError) -> any FrozenFolders
    /// Throws if this process cannot keep replaced files private in the folder, or the nearest one above it that exists.
    func tryKeeping(in folder: SystemPath) async throws(TreeError)
    /// Of the file system that holds the path, or would hold it.
    func room(at path: SystemPath) async throws(TreeError) -> (mount: SystemPath, freeBytes: Int64)
}

package struct UndoablePlan: Sendable {
    /// For the list of restores.
    package var title: String
    /// Free of links.
    package var target: SystemPath
    package var overwrites: Bool
    /// The tops of what is restored. Without a fence, replaced files are kept no higher than these.
    package var tops: [SystemPath]

    package init(title: String, target: SystemPath, overwrites: Bool, tops: [SystemPath]) {
        (self.title, self.target, self.overwrites, self.tops) = (title, target, overwrites, tops)
    }
}

/// A tree that moves what it replaces aside, and records what it does.
package protocol UndoableTree: RestoreTree {
    var id: String { get }
    /// Whether the fence has kept anything from being restored as it was saved.
    var hasRefused: Bool { get }
    /// Names entries that may be written soon. Adding one that was not named waits for the disk.
    func expect(_ records: [ManifestRecord]) async throws(TreeError)
    /// Moves an entry aside. A folder must be empty.
    func setAside(_ path: TreePath) async throws(TreeError)
    func close() async
}

/// Snapshots that last until they are closed, or the process ends.
package protocol FrozenFolders: Sendable {
    /// Where each folder is in its snapshot.
    var places: [SystemPath] { get }
    func close() async
}

package struct UndoableRestore: Codable, Sendable, Equatable {
    package var id: String
    package var title: String
    package var startedAt: Int64
    /// When the replaced files are deleted.
    package var keptUntil: Int64
    /// Entries that it created or replaced; nil if it did not finish.
    package var written: Int?
    /// Entries that it moved aside.
    package var setAside: Int?
    package var setAsideBytes: Int64?
    /// The folders that contain them.
    package var asideFolders: [RawText] = []
    package var isUndone = false

    package static let keptDays: Int64 = 14

    package init(id: String, title: String, startedAt: Int64) {
        (self.id, self.title, self.startedAt) = (id, title, startedAt)
        keptUntil = startedAt + Self.keptDays * 86_400_000
    }
}

package struct UndoReport: Codable, Sendable, Equatable {
    /// Entries that are back in their places.
    package var returned = 0
    /// Restored entries that were moved aside in turn.
    package var removed = 0
    /// Entries that stay as they are.
    package var problems = 0
    /// The first of those, each with its reason.
    package var reasons: [String] = []
    /// Release 0.4 began the restore and did not finish it, so files that it added may remain; nil otherwise.
    package var wasInterrupted: Bool?

    package init() {}
}
