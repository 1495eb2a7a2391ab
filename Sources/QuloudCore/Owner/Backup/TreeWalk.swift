/// Walks the owner's folders for one backup: finds what changed, reads it, and tells the manifest, in order. What goes wrong
/// with an entry is told of that entry, and the rest goes on.
actor TreeWalk {
    typealias Item = ManifestWriter.Item

    /// A folder or file that was named, or lies in a directory that is being walked.
    struct Root: Sendable {
        let path: TreePath
        let entry: SourceEntry
    }

    /// What a walk leaves out.
    struct Exceptions: Sendable {
        var rules = ExcludeRules([])
        var leavesOut = LeftOut()
        /// Directories that are this node's own, by whatever path they are reached.
        var own: Set<FileIdentity> = []
        /// Files are read whatever is remembered of them.
        var forcesReading = false
        /// Databases are taken from a copy of one moment.
        var copiesDatabases = true

        /// A file of size 0 may be one whose content the file system makes up: its stamp promises nothing.
        func isUnchanged(_ entry: SourceEntry, _ cached: CachedFile?) -> Bool {
            guard let cached, !forcesReading, entry.stamp.size > 0 else { return false }
            return entry.stamp.promisesContent(of: cached.stamp)
        }
    }

    let context: OwnerContext
    private let tree: any SourceTree
    let manifest: ManifestWriter
    let progress: ProgressMeter<BackupProgress>
    private let note: @Sendable (Note) -> Void
    let exceptions: Exceptions
    private let bundle: BundleBuilder
    let intake: FileIntake
    /// What is remembered of a file counts if it was sealed in one of these: the epochs of the vault.
    let epochs: Set<EpochID>
    var items: [Item] = []
    /// Chunks that the catalog has been seen to have on holders.
    var stored: Set<ChunkID> = []
    var links = LinkTable()
    /// Those that are in the snapshot as they were at one moment, in order.
    var databases: [SavedDatabase] = []
    /// Those of them that are not what the last backup had.
    var newVersions: [SavedDatabase] = []
    /// What was named was looked at just before.
    private let beganAt: Timestamp
    /// Directories above what was named that have been recorded.
    private var announced: Set<TreePath> = []
    /// All paths that were named, also those in other ones.
    private var named: [SystemPath] = []
    /// Patterns that decided something, by number.
    private var effective: Set<Int> = []

    init(
        _ context: OwnerContext, tree: any SourceTree, stage: SealingStage, manifest: ManifestWriter,
        epochs: Set<EpochID>, exceptions: Exceptions, progress: ProgressMeter<BackupProgress>,
        note: @escaping @Sendable (Note) -> Void
    ) {
        beganAt = context.time.now
        self.epochs = epochs
        self.context = context
        self.tree = tree
        self.manifest = manifest
        self.progress = progress
        self.note = note
        self.exceptions = exceptions
        let gear = GearTable(key: stage.vault.chunking)
        let sizes = context.settings.chunkSizes
        bundle = BundleBuilder(
            rule: BundleRule(key: stage.vault.chunking, sizes: sizes), stage: stage)
        intake = FileIntake(
            tree: tree, stage: stage, bundle: bundle,
            cutter: Cutter(context.settings.cutting, gear: gear, sizes: sizes), bundledMax: sizes.bundled,
            progress: progress)
    }

    /// Backs up the roots.
    /// - Parameter named: all that was named, also what lies in a root.
    func run(roots: [Root], named: [SystemPath]) async throws {
        self.named = named
        for root in roots { try await visit(root, below: .base, of: Self.system(root.path)) }
        try await bundle.close()
        try await flush(all: true)
    }

    /// Patterns that have decided nothing so far.
    var idleExcludes: [[UInt8]] {
        exceptions.rules.sources.enumerated().filter { !effective.contains($0.offset) }.map(\.element)
    }

    /// - Parameters:
    ///   - folder: a directory above it that is recorded already.
    ///   - outer: the outermost named folder that it lies in, or itself: that is where patterns start.
    private func visit(_ root: Root, below folder: TreePath, of outer: SystemPath) async throws {
        try await announceParents(of: root.path, below: folder)
        let path = Self.system(root.path)
        let parent = Folder(
            path: root.path.parent, system: Self.parent(of: path), root: outer, device: root.entry.stamp.device)
        try await visit([root.entry], in: parent, listed: nil, seenAt: beganAt)
    }

    /// Directories above a root are recorded, so that a restore can make them.
    private func announceParents(of root: TreePath, below folder: TreePath) async throws {
        var parents: [TreePath] = []
        var parent = root.parent
        while parent != folder, parent != .base {
            parents.append(parent)
            parent = parent.parent
        }
        for parent in parents.reversed() where announced.insert(parent).inserted {
            let path = Self.system(parent)
            do {
                let attributes = try await tree.entry(at: path).attributes
                items.append(Item(content: .record(.directory(parent, attributes))))
            } catch {
                report(path, error.description)
            }
        }
    }

    // MARK: Directories

    private struct Folder {
        let path: TreePath
        let system: SystemPath
        /// The named folder that all of it belongs to.
        let root: SystemPath
        /// Of the file system that the walk stays on, if it is to stay on one.
        let device: UInt64
    }

    private func visitDirectory(_ entry: SourceEntry, path: TreePath, system: SystemPath, in folder: Folder)
        async throws
    {
        items.append(Item(content: .record(.directory(path, entry.attributes))))
        progress.update { $0.directories += 1 }
        let isNamed = named.contains(system)
        if context.settings.oneFileSystem, entry.stamp.device != folder.device, !isNamed {
            note(Note(.fileLeftOut, subject: Self.text(system), "on another file system, left out"))
            return try await visitNamed(in: path, of: folder.root)
        }
        let device = isNamed ? entry.stamp.device : folder.device
        try await visitContents(of: Folder(path: path, system: system, root: folder.root, device: device))
    }

    /// What was named is backed up, also where the walk does not go by itself.
    private func visitNamed(in folder: TreePath, of root: SystemPath) async throws {
        let system = Self.system(folder)
        let inside = named.filter { $0 != system && $0.isAt(orBelow: system) }
        let outermost = inside.filter { one in !inside.contains { $0 != one && one.isAt(orBelow: $0) } }
        let paths = outermost.compactMap { TreePath(Array($0.dropFirst())) }
        for path in Set(paths).sorted() {
            let entry: SourceEntry
            do { entry = try await tree.entry(at: Self.system(path)) } catch {
                report(Self.system(path), error.description)
                continue
            }
            try await visit(Root(path: path, entry: entry), below: folder, of: root)
        }
    }

    private func visitContents(of folder: Folder) async throws {
        let found: DirectoryNames
        do { found = try await tree.names(in: folder.system) } catch {
            return report(folder.system, error.description)
        }
        // What could be listed is saved all the same.
        if let failure = found.failure { report(folder.system, failure.description) }
        let listed =
            named.contains(folder.system)
            ? found.names : await exceptions.leavesOut.kept(found.names, in: folder.system, of: tree)
        if listed.count < found.names.count { progress.update { $0.excluded += found.names.count - listed.count } }
        let names = listed.filter { name in
            guard !RestoreLeftover.isOne(name.bytes) else {
                let path = Self.text(Self.join(folder.system, name.bytes))
                note(Note(.fileLeftOut, subject: path, "left by an interrupted restore, left out"))
                return false
            }
            guard !exceptions.rules.isEmpty else { return true }
            return isKept(Self.join(folder.system, name.bytes), in: folder, isDirectory: name.isDirectory)
        }
        let seenAt = context.time.now
        guard !names.isEmpty else { return try await visit([], in: folder, listed: [], seenAt: seenAt) }
        let looked: [Result<SourceEntry, TreeError>]
        do { looked = try await tree.steadyEntries(names.map(\.bytes), in: folder.system) } catch {
            return report(folder.system, error.description)
        }
        let entries = entries(names, looked, in: folder)
        try await visit(entries, in: folder, listed: Set(names.map(\.bytes)), seenAt: seenAt)
    }

    /// What can be backed up of what was looked at; the rest is reported.
    private func entries(
        _ names: [DirectoryNames.Name], _ looked: [Result<SourceEntry, TreeError>], in folder: Folder
    ) -> [SourceEntry] {
        var entries: [SourceEntry] = []
        for (name, result) in zip(names, looked) {
            let system = Self.join(folder.system, name.bytes)
            switch result {
            case .success(let entry):
                // Names alone did not say whether a pattern for directories matters.
                let isDirectory = entry.kind == .directory
                if name.isDirectory == nil, !isKept(system, in: folder, isDirectory: isDirectory) { continue }
                if !exceptions.leavesOut.takes(entry), !named.contains(system) {
                    progress.update { $0.excluded += 1 }
                    continue
                }
                if isDirectory, exceptions.own.contains(entry.stamp.identity) {
                    note(Note(.fileLeftOut, subject: Self.text(system), "this node's own data, left out"))
                } else {
                    entries.append(entry)
                }
            // What was removed meanwhile is nobody's loss.
            case .failure(let error) where error.kind == .vanished: break
            case .failure(let error): report(system, error.description)
            }
        }
        return entries
    }

    /// Excludes are applied before anything is looked at.
    private func isKept(_ system: SystemPath, in folder: Folder, isDirectory: Bool?) -> Bool {
        let (verdict, pattern) = exceptions.rules.verdict(on: system, in: folder.root, isDirectory: isDirectory)
        if let pattern { effective.insert(pattern) }
        if verdict == .leaveOut { progress.update { $0.excluded += 1 } }
        return verdict != .leaveOut
    }

    // MARK: Entries

    /// Entries of one directory, in order.
    /// - Parameters:
    ///   - listed: all names in it that are not left out; nil when it was not listed.
    ///   - seenAt: before they were looked at.
    private func visit(
        _ entries: [SourceEntry], in folder: Folder, listed: Set<[UInt8]>?, seenAt: Timestamp
    ) async throws {
        let cached = try await cachedFiles(in: folder.system, listed: listed)
        let contents = SmallFileReader(
            tree: tree, directory: folder.system, entries: entries, sizeMax: context.settings.chunkSizes.bundled,
            unchanged: Set(entries.indices.filter { exceptions.isUnchanged(entries[$0], cached[entries[$0].name]) }))
        let companions = DatabaseCompanions(exceptions.copiesDatabases && context.databases != nil ? entries : [])
        // Databases whose companions are in them.
        var complete: Set<[UInt8]> = []
        for (index, entry) in entries.enumerated() {
            try Task.checkCancellation()
            let system = Self.join(folder.system, entry.name)
            guard let path = folder.path.appending(entry.name) else {
                report(system, "its path is too long; skipped")
                continue
            }
            if let text = entry.note { report(system, text) }
            switch entry.kind {
            case .special(let special):
                items.append(Item(content: .record(.special(path, entry.attributes, special))))
            case .unknown: report(system, "an entry of a kind that this version does not know; skipped")
            case .symlink(let target):
                items.append(Item(content: .record(.symlink(path, entry.attributes, target: target))))
            case .directory: try await visitDirectory(entry, path: path, system: system, in: folder)
            case .file:
                if let database = DatabaseCompanions.database(of: entry.name), complete.contains(database) {
                    progress.update { $0.countedBytes -= entry.stamp.size }
                    continue
                }
                let file = File(
                    entry: entry, path: path, system: system, directory: folder.system, cached: cached[entry.name],
                    hasMore: companions.holdMore(than: entry.name), seenAt: seenAt)
                var isDatabase = try await visitFile(file) { await contents.content(at: index) }
                guard companions.isInUse(entry.name) else { continue }
                if isDatabase == nil { isDatabase = await intake.isDatabase(at: system) }
                if isDatabase == true { complete.insert(entry.name) }
            }
            if items.count >= 128 { try await flush(all: false) }
        }
    }

    // MARK: Paths and reports

    private func flush(all: Bool) async throws {
        let batch = items
        items = []
        try await manifest.add(batch)
        if all { return }
        if await manifest.backlog > 8192 {
            try await bundle.close()
            try await manifest.catchUp()
        }
    }

    func report(_ path: SystemPath, _ text: String) {
        progress.update { $0.problems += 1 }
        note(Note(.fileUnread, subject: Self.text(path), text))
    }

    private static func text(_ path: SystemPath) -> String {
        path.isEmpty ? "/" : PathText.text(path)
    }

    private static func system(_ path: TreePath) -> SystemPath { SystemPath().appending(path) }

    static func join(_ directory: SystemPath, _ name: [UInt8]) -> SystemPath {
        directory + [UInt8(ascii: "/")] + name
    }
    static func parent(of path: SystemPath) -> SystemPath {
        guard let slash = path.lastIndex(of: UInt8(ascii: "/")) else { return [] }
        return Array(path[..<slash])
    }
}
