import QuloudCore

/// Walks the owner's folders for one backup: finds what changed, reads it, and tells the manifest, in order. What goes wrong
/// with an entry is told of that entry, and the rest goes on.
actor TreeWalk {
    typealias Item = ManifestWriter.Item

    /// A folder or file that was named, or lies in a directory that is being walked.
    struct Root: Sendable {
        let path: TreePath
        let entry: SourceEntry
    }

    let context: OwnerContext
    let tree: any SourceTree
    let manifest: ManifestWriter
    let progress: ProgressMeter<BackupProgress>
    let note: @Sendable (Note) -> Void
    let exceptions: Exceptions
    let checkpoints: Checkpoints
    let bundle: BundleBuilder
    let rebundling: Rebundling
    let ownBundles: OwnBundles
    let intake: FileIntake
    /// What is remembered of a file counts if it was sealed in one of these: the epochs of the vault.
    let epochs: Set<EpochID>
    var items: [Item] = []
    /// Chunks that the catalog has lately been seen to have on holders.
    var stored: Set<ChunkID> = []
    /// Those of them that only another set may have small files in.
    var foreign: Set<ChunkID> = []
    static let storedMax = 16_384
    var links = LinkTable()
    var volumes = VolumeTable()
    /// Those that are in the snapshot as they were at one moment, in order.
    var databases: [SavedDatabase] = []
    /// Those of them that are not what the last backup had.
    var newVersions: [SavedDatabase] = []
    /// Databases that were read ahead of the walk, until it comes to them.
    var early: [SystemPath: EarlyFile] = [:]
    var facts = SourceFacts()
    private(set) var annex = ManifestAnnex()
    var exclusions: ExclusionRecorder
    /// Regular files, under each of their names.
    private var filesSeen = 0
    /// A long list comes from a program such as `find`, and names empty folders and devices without meaning their content.
    private var judgesRoots = true
    private static let judgedRootsMax = 16
    /// What was named was looked at just before.
    private let beganAt: Timestamp
    /// Directories above what was named that have been recorded.
    private var announced: Set<TreePath> = []
    /// All paths that were named, also those in other ones.
    private(set) var named = NamedPaths([])
    /// Those of them that the walk has not come to yet.
    private var unreached: Set<SystemPath> = []
    /// Patterns that decided something, by number.
    var effective: Set<Int> = []

    init(
        _ context: OwnerContext, tree: any SourceTree, stage: SealingStage, manifest: ManifestWriter,
        checkpoints: Checkpoints, rebundling: Rebundling, ownBundles: OwnBundles,
        epochs: Set<EpochID>, exceptions: Exceptions, progress: ProgressMeter<BackupProgress>,
        note: @escaping @Sendable (Note) -> Void
    ) {
        beganAt = context.time.now
        self.epochs = epochs
        self.context = context
        self.tree = tree
        self.manifest = manifest
        self.checkpoints = checkpoints
        self.rebundling = rebundling
        self.ownBundles = ownBundles
        self.progress = progress
        self.note = note
        self.exceptions = exceptions
        exclusions = ExclusionRecorder(patterns: exceptions.rules.patterns, exceptions.leavesOut)
        let gear = GearTable(key: stage.vault.chunking)
        let sizes = context.settings.chunkSizes
        bundle = BundleBuilder(
            rule: BundleRule(key: stage.vault.chunking, sizes: sizes), stage: stage)
        intake = FileIntake(
            tree: tree, stage: stage, bundle: bundle,
            cutter: Cutter(context.settings.cutting, gear: gear, sizes: sizes), bundledMax: sizes.bundled,
            progress: progress, places: exceptions.places)
    }

    /// Backs up the roots.
    /// - Parameters:
    ///   - named: all that was named, also what lies in a root.
    ///   - first: read before anything is listed.
    func run(roots: [Root], named: [SystemPath], first: [DatabaseSearch.Found]) async throws {
        self.named = NamedPaths(named)
        unreached = self.named.all
        judgesRoots = roots.count <= Self.judgedRootsMax
        if let start = roots.first?.path { try await readEarly(first, before: start, seenAt: beganAt) }
        var rest = roots[...]
        while let parent = rest.first?.path.parent {
            let siblings = rest.prefix { $0.path.parent == parent }
            try await visit(siblings, in: parent)
            rest = rest.dropFirst(siblings.count)
        }
        if filesSeen == 0, !judgesRoots, let first = roots.first { facts.add(SourceWarning(.empty, at: first.path)) }
        // A read that was interrupted looks like an unreadable file, and must not end up in a snapshot as one.
        try Task.checkCancellation()
        for path in named where unreached.remove(path) != nil {
            report(path, "not backed up: the path became unreachable during the backup")
        }
        // Those that were deleted meanwhile.
        let counts = withoutEarly(progress.value)
        progress.update { ($0.files, $0.bytes) = (counts.files, counts.bytes) }
        try await bundle.close()
        try await flush(all: true)
    }

    /// Patterns that have decided nothing so far.
    var idleExcludes: [[UInt8]] {
        exceptions.rules.sources.enumerated().filter { !effective.contains($0.offset) }.map(\.element)
    }

    /// Together, so that what is remembered of their folder is loaded once.
    private func visit(_ roots: ArraySlice<Root>, in parent: TreePath) async throws {
        guard let first = roots.first else { return }
        await announceParents(of: first.path)
        let folder = Folder(path: parent, system: Self.system(parent), root: nil, device: first.entry.stamp.device)
        var state = FolderState()
        try await visit(Listing(entries: roots.map(\.entry)), in: folder, seenAt: beganAt, &state)
    }

    /// Notes a named path that gave no file.
    private func judge(barren root: SourceEntry, at path: TreePath) {
        guard judgesRoots, !facts.unlisted.contains(where: path.contains) else { return }
        if case .special(.blockDevice) = root.kind { return facts.add(SourceWarning(.device, at: path)) }
        facts.add(SourceWarning(.empty, at: path))
    }

    /// Directories above a root are recorded, so that a restore can make them.
    private func announceParents(of root: TreePath) async {
        var parents: [TreePath] = []
        var parent = root.parent
        while parent != .base {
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

    // MARK: Entries

    /// Entries of one directory, in order.
    /// - Parameter seenAt: before they were looked at.
    func visit(_ listing: Listing, in folder: Folder, seenAt: Timestamp, _ state: inout FolderState) async throws {
        let entries = listing.entries
        let cached = try await cachedFiles(of: listing, in: folder.system)
        volumes = await volumes.including(entries, in: folder.system, of: tree)
        let unchanged = entries.indices.filter {
            exceptions.isUnchanged(entries[$0], in: folder.system, cached[entries[$0].name], on: volumes)
                && !rebundling.moves(cached[entries[$0].name])
        }
        let contents = SmallFileReader(
            tree: tree, directory: folder.system, entries: entries, sizeMax: context.settings.chunkSizes.bundled,
            unchanged: Set(unchanged))
        let hasNamed = !named.ways(from: folder.system).isEmpty
        let companions = DatabaseCompanions(
            exceptions.copiesDatabases && context.databases != nil ? entries : []
        ) { [last = state.lastCompanions] in last[$0].map { !listing.reaches($0) } ?? false }
        for (index, entry) in entries.enumerated() {
            try Task.checkCancellation()
            let system = Self.join(folder.system, entry.name)
            if hasNamed { unreached.remove(system) }
            guard let path = folder.path.appending(entry.name) else {
                report(system, "not backed up: the path is too long")
                continue
            }
            if checkpoints.slices.isDue { try await endSlice(at: WalkPlace(next: path, counts: progress.value)) }
            if let text = entry.note { report(system, text) }
            let filesBefore = filesSeen
            switch entry.kind {
            case .special(let special):
                items.append(Item(content: .record(.special(path, entry.attributes, special))))
            case .unknown: report(system, "not backed up: unknown file type")
            case .symlink(let target):
                items.append(Item(content: .record(.symlink(path, entry.attributes, target: target))))
            case .directory:
                let isPassage = listing.passages.contains(entry.name)
                try await visitDirectory(entry, path: path, system: system, in: folder, isPassage: isPassage)
            case .file:
                filesSeen += 1
                if let database = DatabaseCompanions.database(of: entry.name), state.complete.contains(database) {
                    progress.update { $0.countedBytes -= entry.stamp.size }
                    continue
                }
                let file = File(
                    entry: entry, path: path, system: system, directory: folder.system, cached: cached[entry.name],
                    hasMore: companions.holdMore(than: entry.name), seenAt: seenAt)
                var isDatabase = try await arrive(at: file) { await contents.content(at: index) }
                guard companions.isInUse(entry.name) else { break }
                if isDatabase == nil { isDatabase = await intake.isDatabase(at: system) }
                if isDatabase == true { state.complete.insert(entry.name) }
            }
            if folder.root == nil, filesSeen == filesBefore { judge(barren: entry, at: path) }
            if items.count >= 128 || items.last?.weight ?? 0 > 16 { try await flush(all: false) }
        }
    }

    // MARK: Paths and reports

    func flush(all: Bool) async throws {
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
        guard !Task.isCancelled else { return }
        progress.update { $0.problems += 1 }
        if let entry = TreePath(Array(path.dropFirst())) { annex.add(ManifestAnnex.Problem(path: entry, reason: text)) }
        warn(path, text)
    }

    /// Unlike `report`, this does not make the snapshot incomplete.
    func warn(_ path: SystemPath, _ text: String) {
        guard !Task.isCancelled else { return }
        note(Note(.fileUnread, subject: Self.text(path), text))
    }

    static func text(_ path: SystemPath) -> String {
        path.isEmpty ? "/" : PathText.text(path)
    }

    private static func system(_ path: TreePath) -> SystemPath { SystemPath().appending(path) }
}
