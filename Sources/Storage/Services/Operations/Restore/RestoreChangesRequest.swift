import QuloudCore
import QuloudOwner

/// What an undoable restore would change, by sizes and times, and whether the disks have the space.
package struct RestoreChangesRequest: Operation {
    package static let name = "restore-changes"
    package static let fabricNeed = FabricNeed.ifIncomplete

    package var wanted: UndoableRestoreRequest

    /// Root would restore, whom the helper's fence does not bind.
    package var isByRoot: Bool

    package init(_ wanted: UndoableRestoreRequest, isByRoot: Bool = false) {
        (self.wanted, self.isByRoot) = (wanted, isByRoot)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RestoreChangesReport {
        let (owner, selection, helper) = (try node.owner(), wanted.selection, try node.requiredHelper())
        let choices = try await selection.restore.choices(of: owner)
        let target = await owner.tree.resolvePresent(selection.restore.target.bytes)
        let fence = isByRoot ? nil : try await helper.fence()
        var tally = ChangeTally(
            tree: owner.tree, helper: helper, forecast: fence.map { FenceForecast($0, tree: owner.tree) },
            target: target, overwrites: selection.restore.overwrite)
        var warnings: [String] = []
        for choice in choices {
            try await choice.warn(owner, emit: emit)
            let annex = try await owner.browser.annex(of: choice.snapshot)
            let accounts =
                selection.restore.mapsOwners == true ? await AccountMap(annex, in: owner.context) : AccountMap()
            var heirs = AccountHeirs()
            try await selection.walk(choice, in: owner.browser) { entry in
                let isWritten = try await tally.add(entry, accounts.apply(to: entry.attributes))
                if isWritten { heirs.count(entry.attributes) }
            }
            warnings += await heirs.warnings(annex, accounts, in: owner.context)
        }
        var report = tally.report
        if !warnings.isEmpty { report.warnings = warnings }
        if report.refused.count > 0 { report.rootCommand = selection.restore.rootCommand(for: choices) }
        guard wanted.deletes else { return report }
        var listing = EntryListing(emit)
        var extras = try await selection.extras(of: choices[0], at: target, owner)
        if selection.restore.overwrite { extras.scope = .both }
        let counts = try await extras.run(in: choices[0].paths) {
            path, entry in
            report.deleted.add(target.appending(path), entry.kind == .file ? entry.stamp.size : 0)
            try await listing.add(EntryReport(extra: entry, at: target.appending(path)))
        }
        try await listing.flush()
        report.spared = counts.spared
        return report
    }
}

private struct ChangeTally {
    let tree: any SourceTree
    let helper: any RestoreHelper
    var forecast: FenceForecast?
    let target: SystemPath
    let overwrites: Bool
    var report = RestoreChangesReport()
    /// A folder that is not there, so that nothing in it needs a look.
    var missing: TreePath?
    /// The folder of the last entry that needed space, and its place among the disks.
    var last: (folder: TreePath, disk: Int)?

    /// - Returns: whether it would be written.
    mutating func add(_ entry: SnapshotEntry, _ attributes: EntryAttributes) async throws -> Bool {
        let place = target.appending(entry.path)
        let found = missing?.contains(entry.path) == true ? nil : try? await tree.entry(at: place)
        let absolute = TreePath(Array(place.dropFirst())) ?? .base
        guard entry.kind != .directory else {
            guard found == nil else { return false }
            guard missing?.contains(entry.path) != true else { return true }
            missing = entry.path
            if await forecast?.refusesFolder(absolute) == true { report.refused.add(place, 0) }
            return true
        }
        let (kind, size) = (SourceEntry.Kind(entry.kind), entry.original == nil ? entry.size : 0)
        if let found, found.kind == kind, kind != .file || found.stamp.size == entry.size,
            found.attributes.differences(from: attributes, isLink: kind != .file).isEmpty
        {
            // SQLite's log has the changes that a database's file lacks, and the restore moves it aside.
            let log = place + Array("-wal".utf8)
            if overwrites, size > 0, size % 512 == 0, let found = try? await tree.entry(at: log), found.stamp.size > 0 {
                report.replaced.add(log, found.stamp.size)
            }
            report.unchanged.add(place, size)
            return false
        }
        guard found == nil || overwrites else {
            report.kept.add(place, size)
            return false
        }
        if await forecast?.refuses(kind, attributes, at: absolute, replacing: found) == true {
            report.refused.add(place, size)
            return false
        }
        if found == nil { report.added.add(place, size) } else { report.replaced.add(place, size) }
        try await count(size, in: missing.flatMap { $0.contains(entry.path) ? $0 : nil } ?? entry.path.parent)
        return true
    }

    /// Replaced files are kept, so they free nothing.
    private mutating func count(_ size: Int64, in folder: TreePath) async throws {
        if last?.folder != folder {
            let (mount, free) = try await helper.room(at: target.appending(folder))
            let name = RawText(bytes: mount.isEmpty ? [UInt8(ascii: "/")] : mount)
            if !report.disks.contains(where: { $0.mount == name }) {
                report.disks.append(.init(mount: name, neededBytes: 0, freeBytes: free))
            }
            last = report.disks.firstIndex { $0.mount == name }.map { (folder, $0) }
        }
        if let last { report.disks[last.disk].neededBytes += (size + 4095) / 4096 * 4096 }
    }
}

extension SourceEntry.Kind {
    fileprivate init(_ kind: SnapshotEntry.Kind) {
        self =
            switch kind {
            case .file: .file
            case .directory: .directory
            case .symlink(let target): .symlink(target: target)
            case .special(let special): .special(special)
            }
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
