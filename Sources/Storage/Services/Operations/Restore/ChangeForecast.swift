import QuloudCore
import QuloudOwner

/// What a restore would add and replace, judged by sizes and times.
struct ChangeForecast {
    let choices: [SnapshotChoice]
    /// Free of links.
    let target: SystemPath
    private(set) var report: RestoreChangesReport
    /// Places where replaced files would be kept: the top of each snapshot, and a folder on each disk.
    let folders: Set<SystemPath>

    /// - Parameter listsReplaced: emits each entry that would be replaced.
    init(
        of selection: RestoreSelection, fence: RestoreFence?, listsReplaced: Bool = false, in node: NodeServices,
        emit: @escaping Emit
    ) async throws {
        let (owner, request) = (try node.owner(), selection.restore)
        let all = try await request.parts(of: owner)
        let parts = all.filter { request.refusal(of: $0.choice.snapshot, called: $0.name) == nil }
        let target = await owner.tree.resolvePresent(request.target.bytes)
        var tally = ChangeTally(
            tree: owner.tree, helper: try node.requiredHelper(),
            forecast: fence.map { FenceForecast($0, tree: owner.tree) }, target: target, overwrites: request.overwrite,
            view: TargetView(target, in: owner.tree))
        if listsReplaced { tally.listing = EntryListing(emit) }
        var warnings: [String] = []
        for part in parts {
            try await part.choice.warn(owner, emit: emit)
            let annex = try await owner.browser.annex(of: part.choice.snapshot)
            let accounts = request.mapsOwners == true ? await AccountMap(annex, in: owner.context) : AccountMap()
            var heirs = AccountHeirs()
            try await part.walk(selection, in: owner.browser) { entry in
                let isWritten = try await tally.add(entry, accounts.apply(to: entry.attributes))
                if isWritten { heirs.count(entry.attributes) }
            }
            warnings += await heirs.warnings(annex, accounts, in: owner.context)
        }
        try await tally.listing?.flush()
        (choices, self.target, report) = (all.map(\.choice), target, tally.report)
        folders = Set((parts.flatMap(\.choice.snapshot.roots) + tally.firstFolders).map(target.appending))
        if !warnings.isEmpty { report.warnings = warnings }
        if report.refused.count > 0 { report.rootCommand = request.rootCommand(for: choices) }
    }
}

private struct ChangeTally {
    let tree: any SourceTree
    let helper: any RestoreHelper
    var forecast: FenceForecast?
    let target: SystemPath
    let overwrites: Bool
    var view: TargetView
    var report = RestoreChangesReport()
    var listing: EntryListing?
    /// A folder whose name is taken by an entry that stays, so that nothing in it is restored.
    var blocked: TreePath?
    /// The folder of the last entry that needed space, and its place among the disks.
    var last: (folder: TreePath, disk: Int)?
    /// One for each disk.
    var firstFolders: [TreePath] = []

    /// - Returns: whether it would be written.
    mutating func add(_ entry: SnapshotEntry, _ attributes: EntryAttributes) async throws -> Bool {
        let place = target.appending(entry.path)
        guard blocked?.contains(entry.path) != true else { return false }
        let found = await view.look(for: entry)
        let absolute = TreePath(Array(place.dropFirst())) ?? .base
        guard entry.kind != .directory else { return try await add(folder: entry, at: absolute, over: found) }
        let (kind, size) = (SourceEntry.Kind(entry.kind), entry.original == nil ? entry.size : 0)
        if found?.matches(entry, attributes) == true {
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
        if found != nil { try await list(replaced: entry) }
        try await count(size, in: (view.missingFolder(above: entry.path) ?? entry.path).parent)
        return true
    }

    private mutating func add(folder entry: SnapshotEntry, at absolute: TreePath, over found: SourceEntry?)
        async throws -> Bool
    {
        guard found?.kind != .directory else { return false }
        guard view.missingFolder(above: entry.path) == nil else { return true }
        let place = target.appending(entry.path)
        let size = found?.kind == .file ? found?.stamp.size ?? 0 : 0
        guard found == nil || overwrites else {
            blocked = entry.path
            report.kept.add(place, size)
            return false
        }
        if await forecast?.refusesFolder(absolute, replacing: found) == true {
            report.refused.add(place, 0)
        } else if found != nil {
            report.replaced.add(place, size)
            try await list(replaced: entry)
            try await count(0, in: entry.path.parent)
        }
        return true
    }

    private mutating func list(replaced entry: SnapshotEntry) async throws {
        guard listing != nil else { return }
        let replaced = EntryReport(replacing: entry, in: target)
        try await listing?.add(replaced)
    }

    /// Replaced files are kept, so they free nothing.
    private mutating func count(_ size: Int64, in folder: TreePath) async throws {
        if last?.folder != folder {
            let (mount, free) = try await helper.room(at: target.appending(folder))
            let name = RawText(bytes: mount.isEmpty ? [UInt8(ascii: "/")] : mount)
            if !report.disks.contains(where: { $0.mount == name }) {
                report.disks.append(.init(mount: name, neededBytes: 0, freeBytes: free))
                firstFolders.append(folder)
            }
            last = report.disks.firstIndex { $0.mount == name }.map { (folder, $0) }
        }
        if let last { report.disks[last.disk].neededBytes += (size + 4095) / 4096 * 4096 }
    }
}

extension SourceEntry {
    /// Whether a restore would take it for the saved entry, as far as can be told without reading it.
    func matches(_ entry: SnapshotEntry, _ saved: EntryAttributes) -> Bool {
        kind == Kind(entry.kind) && (kind != .file || stamp.size == entry.size)
            && attributes.differences(from: saved, isLink: kind != .file).isEmpty
    }
}

extension EntryReport {
    init(replacing entry: SnapshotEntry, in target: SystemPath) {
        self.init(entry, base: target)
        change = .content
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
