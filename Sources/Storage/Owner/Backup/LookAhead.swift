import QuloudCore

/// Goes through what a backup would save, folder by folder, and reads no file. What cannot be looked at is left out; the walk of the
/// backup says so.
struct LookAhead: Sendable {
    let tree: any SourceTree
    let survey: BackupSurvey.Result
    let exceptions: TreeWalk.Exceptions
    let oneFileSystem: Bool
    private let named: NamedPaths
    /// Called with the number of each exclude pattern that decides about a path.
    var deciding: @Sendable (Int, SystemPath) -> Void = { _, _ in }
    /// Whether to look into a folder.
    var enters: @Sendable (SystemPath) -> Bool = { _ in true }

    init(tree: any SourceTree, survey: BackupSurvey.Result, exceptions: TreeWalk.Exceptions, oneFileSystem: Bool) {
        self.tree = tree
        self.survey = survey
        self.exceptions = exceptions
        self.oneFileSystem = oneFileSystem
        named = NamedPaths(survey.named)
    }

    private struct Folder {
        let system: SystemPath
        /// The named folder that patterns start at.
        let root: SystemPath
        let device: UInt64
    }

    /// - Parameters:
    ///   - wait: before each page of a folder.
    ///   - take: gets what is in a page of a folder, in order; each file and folder once, however many names it has.
    func run(
        wait: () async throws -> Void = {}, _ take: (SystemPath, [SourceEntry]) async throws -> Void
    ) async throws {
        var seen: Set<FileIdentity> = []
        var folders: [Folder] = []
        for root in survey.roots.reversed() {
            let system = SystemPath().appending(root.path)
            let parent = Folder(system: TreeWalk.parent(of: system), root: system, device: 0)
            try await take(parent.system, fresh([root.entry], in: parent, &seen, &folders))
        }
        // What was named is backed up, also where the walk does not go by itself.
        for path in survey.named {
            try Task.checkCancellation()
            guard let root = named.folders(above: path).first, let entry = try? await tree.entry(at: path) else {
                continue
            }
            let parent = Folder(system: TreeWalk.parent(of: path), root: root, device: 0)
            try await take(parent.system, fresh([entry], in: parent, &seen, &folders))
        }
        while let folder = folders.popLast() {
            try await wait()
            try Task.checkCancellation()
            let names = await names(in: folder)
            for number in 0..<names.pageCount {
                if number > 0 { try await wait() }
                try Task.checkCancellation()
                let entries = await entries(names.page(number), in: folder)
                try await take(folder.system, fresh(entries, in: folder, &seen, &folders))
            }
        }
        try Task.checkCancellation()
    }

    private func names(in folder: Folder) async -> NameList {
        guard let found = try? await tree.names(in: folder.system) else { return NameList() }
        let own = await exceptions.own.names(among: found.names, in: folder.system, of: tree)
        let listed =
            named.contains(folder.system)
            ? found.names : await exceptions.leavesOut.kept(found.names, in: folder.system, of: tree)
        return own.isEmpty ? listed : listed.keeping { !own.contains($0.bytes) }
    }

    private func entries(_ page: [DirectoryNames.Name], in folder: Folder) async -> [SourceEntry] {
        let names = page.filter { isKept($0.bytes, isDirectory: $0.isDirectory, in: folder) }
        guard !names.isEmpty, let looked = try? await tree.entries(names.map(\.bytes), in: folder.system) else {
            return []
        }
        return looked.compactMap { try? $0.get() }.filter {
            exceptions.leavesOut.takes($0) && !RestoreLeftover.includes($0) && !RestoreLeftover.isAside($0)
                && isKept($0.name, isDirectory: $0.kind == .directory, in: folder)
        }
    }

    private func isKept(_ name: [UInt8], isDirectory: Bool?, in folder: Folder) -> Bool {
        guard !exceptions.rules.isEmpty else { return true }
        let path = TreeWalk.join(folder.system, name)
        let (verdict, pattern) = exceptions.rules.verdict(on: path, in: folder.root, isDirectory: isDirectory)
        if let pattern { deciding(pattern, path) }
        return verdict != .leaveOut
    }

    /// Those that were not seen yet; their folders are gone through later.
    private func fresh(
        _ entries: [SourceEntry], in folder: Folder, _ seen: inout Set<FileIdentity>, _ folders: inout [Folder]
    ) -> [SourceEntry] {
        entries.filter { entry in
            let path = TreeWalk.join(folder.system, entry.name)
            let stamp = entry.stamp
            switch entry.kind {
            case .file:
                // Under further names, and what was named and lies in another named folder.
                guard stamp.links > 1 || named.contains(path) else { return true }
                return seen.insert(stamp.identity).inserted
            case .directory:
                let isNamed = named.contains(path)
                guard isNamed || !oneFileSystem || stamp.device == folder.device,
                    !exceptions.own.contains(entry), seen.insert(stamp.identity).inserted
                else { return false }
                if enters(path) { folders.append(Folder(system: path, root: folder.root, device: stamp.device)) }
                return true
            default: return true
            }
        }
    }
}
