import QuloudCore
import QuloudOwner

/// A database as one snapshot has it.
struct DatabaseVersion: Sendable {
    let snapshot: Snapshot
    let saved: SavedDatabase
    /// A later backup that could not read the database, and why.
    var supersededBy: (at: Timestamp, reason: String)?
    /// Where it lies on its machine.
    var path: SystemPath { snapshot.base.appending(saved.path) }
}

/// What people call a database: its path, the end of that, or the backup set that has no other.
struct DatabaseName: Sendable {
    private let typed: RawText
    private let path: SystemPath
    /// The API looks for a name among the uploads, and then in `/`.
    private let secondPath: SystemPath?

    /// - Parameter directory: where relative paths start: absolute.
    init(_ typed: RawText, from directory: RawText) {
        self.typed = typed
        let isAbsolute = typed.bytes.first == UInt8(ascii: "/")
        path = .normalised(isAbsolute ? typed.bytes : directory.bytes + [UInt8(ascii: "/")] + typed.bytes)
        let isFromUploads = directory.bytes.elementsEqual(Snapshot.uploadsFolder.utf8)
        secondPath = isFromUploads ? .normalised([UInt8(ascii: "/")] + typed.bytes) : nil
    }

    func fits(_ version: DatabaseVersion) -> Bool {
        version.path == path || version.snapshot.notes.set == typed.exactText || isEnd(of: version.path)
    }

    private func isEnd(of path: SystemPath) -> Bool { path.ends(with: [UInt8(ascii: "/")] + typed.bytes) }

    /// The versions of the one that is meant, out of all that fit.
    func choice(of fitting: [DatabaseVersion]) throws(Failure) -> [DatabaseVersion] {
        // An upload neither hides a namesake nor yields to one.
        let hasUpload = fitting.contains { $0.snapshot.isOfUpload }
        let meanings: [(DatabaseVersion) -> Bool] = [
            { $0.path == path }, { $0.path == secondPath }, { hasUpload || $0.snapshot.notes.set == typed.exactText },
            { isEnd(of: $0.path) },
        ]
        for isMeant in meanings {
            let meant = fitting.filter(isMeant)
            let paths = Set(meant.map(\.path)).sorted { $0.lexicographicallyPrecedes($1) }
            if paths.count == 1 { return meant }
            guard paths.isEmpty else {
                throw Failure(
                    .usage, "\(typed) matches \(paths.count) databases",
                    hint: "give more of the path, such as \(PathText.text(paths[0]))")
            }
        }
        throw Failure.noDatabase(named: typed)
    }
}
