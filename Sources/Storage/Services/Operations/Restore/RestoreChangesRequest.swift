import QuloudCore
import QuloudOwner

/// What an undoable restore would change, by sizes and times, and whether the disks have the space.
package struct RestoreChangesRequest: Operation {
    package static let name = "restore-changes"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var wanted: UndoableRestoreRequest

    /// Root would restore, whom the helper's fence does not bind.
    package var isByRoot: Bool
    /// Also emits the entries that would be replaced.
    package var listsReplaced: Bool?

    package init(_ wanted: UndoableRestoreRequest, isByRoot: Bool = false) {
        (self.wanted, self.isByRoot) = (wanted, isByRoot)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreChangesReport {
        let (owner, selection) = (try node.owner(), wanted.selection)
        let fence = isByRoot ? nil : try await node.requiredHelper().fence()
        let forecast = try await ChangeForecast(
            of: selection, fence: fence, listsReplaced: listsReplaced == true, in: node, emit: emit)
        let (choices, target) = (forecast.choices, forecast.target)
        var report = forecast.report
        guard wanted.deletes else { return report }
        var listing = EntryListing(emit)
        var extras = try await selection.extras(
            of: choices[0], at: target, assumesExclusions: wanted.assumesExclusions, owner)
        if selection.restore.overwrite { extras.scope = .both }
        let counts = try await extras.run(in: choices[0].paths) {
            path, entry in
            report.deleted.add(target.appending(path), entry.kind == .file ? entry.stamp.size : 0)
            try await listing.add(EntryReport(extra: entry, at: target.appending(path)))
        }
        try await listing.flush()
        if let warning = counts.warning(about: choices[0].snapshot) { emit(.note(warning)) }
        report.spared = counts.spared
        return report
    }
}

extension EntryReport {
    fileprivate init(extra entry: SourceEntry, at path: SystemPath) {
        let attributes = entry.attributes
        self.init(
            kind: entry.kind == .directory ? .directory : .file, path: RawText(bytes: path), mode: Int(attributes.mode),
            user: Int(attributes.user), group: Int(attributes.group), size: entry.stamp.size,
            modified: attributes.modifiedMilliseconds)
        if case .symlink(let text) = entry.kind { (kind, target) = (.symlink, RawText(bytes: text)) }
        change = .removed
    }
}

package struct RestoreChangesReport: Codable, Sendable, Equatable {
    package struct Group: Codable, Sendable, Equatable {
        package var count = 0
        package var bytes: Int64 = 0
        /// The first 50.
        package var paths: [RawText] = []

        mutating func add(_ path: SystemPath, _ size: Int64) {
            (count, bytes) = (count + 1, bytes + size)
            if paths.count < 50 { paths.append(RawText(bytes: path)) }
        }
    }

    package struct Disk: Codable, Sendable, Equatable {
        package var mount: RawText
        /// Sparse files need less.
        package var neededBytes: Int64
        package var freeBytes: Int64
    }

    /// Entries other than folders that are not in the target.
    package var added = Group()
    /// Those that differ in size, time, owner or mode, and would be replaced.
    package var replaced = Group()
    /// Those that differ and would stay.
    package var kept = Group()
    package var unchanged = Group()
    /// Those that the restore helper would not write.
    package var refused = Group()
    /// With `--delete`: entries that the snapshot does not have.
    package var deleted = Group()
    /// With `--delete`: such entries that would stay, because the backup may have left them out.
    package var spared = 0
    package var disks: [Disk] = []
    /// Restores what the helper would refuse.
    package var rootCommand: String?
    /// Entries that would go to another account than the one that had them.
    package var warnings: [String]?
}
