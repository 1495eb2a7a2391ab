import FoundationEssentials
import QuloudCore
import QuloudOwner

/// The entries of a folder in a snapshot, page by page.
package struct FolderRequest: Operation {
    package static let name = "folder"
    package static let fabricNeed = FabricNeed.ifIncomplete
    package static let pageSize = 1000

    /// Its whole id.
    package var snapshot: String
    /// Absolute.
    package var path: RawText
    /// With all that is in its folders.
    package var isDeep: Bool
    /// Begins behind this entry, the last of the page before.
    package var after: RawText?

    package init(snapshot: String, path: RawText, isDeep: Bool = false, after: RawText? = nil) {
        self.snapshot = snapshot
        self.path = path
        self.isDeep = isDeep
        self.after = after
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> [EntryReport] {
        let owner = try node.owner()
        let snapshot = try await owner.snapshot(named: snapshot)
        guard let folder = path.inside(snapshot) else { return [] }
        let entries = try await owner.browser.entries(
            of: folder, in: snapshot, isDeep: isDeep, after: after?.inside(snapshot), limit: Self.pageSize)
        return entries.map { EntryReport($0, base: snapshot.base) }
    }
}
