import FoundationEssentials
import QuloudCore

/// An entry of a snapshot. A further name of a file shows that file.
package struct LookRequest: Operation {
    package static let name = "look"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var snapshot: String
    /// Absolute, as it is in the snapshot; or as somebody typed it.
    package var path: RawText
    /// Where typed paths start, absolute; nil when nobody typed it.
    package var directory: RawText?

    package init(snapshot: String, path: RawText, directory: RawText? = nil) {
        self.snapshot = snapshot
        self.path = path
        self.directory = directory
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LookReport {
        let owner = try node.owner()
        var (snapshot, found): (Snapshot, TreePath?)
        if let directory {
            let chosen = try await SnapshotChoice.making(self.snapshot, having: [path], from: directory, of: owner)
            (snapshot, found) = (chosen.snapshot, chosen.paths.first)
        } else {
            snapshot = try await owner.snapshot(named: self.snapshot)
            found = path.inside(snapshot)
        }
        if found == .base {
            let top = RawText(bytes: snapshot.base.isEmpty ? [UInt8(ascii: "/")] : snapshot.base)
            let entry = EntryReport(kind: .directory, path: top, mode: 0o755, user: 0, group: 0, size: 0, modified: 0)
            return LookReport(snapshot: snapshot.id.description, entry: entry)
        }
        guard let place = found, let entry = try await owner.browser.entry(at: place, in: snapshot) else {
            throw Failure(.notFound, "\(path) is not in snapshot \(snapshot.id.short)")
        }
        var shown = EntryReport(entry, base: snapshot.base)
        if shown.kind == .hardLink { (shown.kind, shown.target) = (.file, nil) }
        return LookReport(snapshot: snapshot.id.description, entry: shown)
    }
}

package struct LookReport: Codable, Sendable, Equatable {
    /// Its whole id.
    package var snapshot: String
    package var entry: EntryReport
}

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

/// Bytes of a file in a snapshot: fewer than asked for at its end.
package struct ReadRequest: Operation {
    package static let name = "read"
    package static let fabricNeed = FabricNeed.always
    package static let countMax = 4 << 20

    /// Its whole id.
    package var snapshot: String
    /// Absolute.
    package var path: RawText
    package var offset: Int64
    package var count: Int

    package init(snapshot: String, path: RawText, offset: Int64, count: Int) {
        self.snapshot = snapshot
        self.path = path
        self.offset = offset
        self.count = count
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Data {
        let owner = try node.owner()
        let snapshot = try await owner.snapshot(named: snapshot)
        guard let path = path.inside(snapshot) else { return Data() }
        let count = min(max(count, 0), Self.countMax)
        do {
            return Data(try await owner.browser.read(path, in: snapshot, at: offset, count: count))
        } catch let error as TreeError {
            throw Failure(.notFound, "\(self.path): \(error.description)")
        }
    }
}

extension OwnerService {
    func snapshot(named id: String) async throws -> Snapshot {
        try SnapshotChoice.named(id, among: try await context.catalog.snapshots())
    }
}

extension RawText {
    /// Nil when it is not below the snapshot's base.
    func inside(_ snapshot: Snapshot) -> TreePath? {
        let path = SystemPath.normalised(bytes)
        guard path.isAt(orBelow: snapshot.base) else { return nil }
        return TreePath(Array(path.dropFirst(snapshot.base.count + 1)))
    }
}
