import QuloudCore

/// How a walk lists a folder. Only its names stay in memory; entries are looked at a page at a time.
extension TreeWalk {
    struct Folder {
        let path: TreePath
        let system: SystemPath
        /// The named folder that all of it belongs to; nil for the folder above the roots.
        let root: SystemPath?
        /// Of the file system that the walk stays on, if it is to stay on one.
        let device: UInt64
    }

    /// What is to be saved of one page of a directory.
    struct Listing {
        /// In the order of their names.
        var entries: [SourceEntry] = []
        /// All names that are not excluded; nil if the directory was not listed.
        var names: Set<[UInt8]>?
        /// Directories among the entries that are entered only for the named paths below them.
        var passages: Set<[UInt8]> = []
        /// The range of names that it speaks for; `before` is nil on the last page.
        var from: [UInt8] = []
        var before: [UInt8]?

        func reaches(_ name: [UInt8]) -> Bool { before.map(name.lexicographicallyPrecedes) ?? true }
    }

    /// What the pages of one folder share.
    struct FolderState {
        /// Of a folder with several pages: the last companion of each database, by the database's name.
        var lastCompanions: [[UInt8]: [UInt8]] = [:]
        /// Databases whose companions are in them.
        var complete: Set<[UInt8]> = []
        /// Names that could not be found, and that the folder may still list.
        fileprivate var vanished: [[UInt8]] = []
    }

    func visitDirectory(
        _ entry: SourceEntry, path: TreePath, system: SystemPath, in parent: Folder, isPassage: Bool
    ) async throws {
        items.append(Item(content: .record(.directory(path, entry.attributes))))
        progress.update { $0.directories += 1 }
        let device = named.contains(system) ? entry.stamp.device : parent.device
        let folder = Folder(path: path, system: system, root: parent.root ?? system, device: device)
        let isBeyond = !isPassage && context.settings.oneFileSystem && entry.stamp.device != device
        if isBeyond {
            let text =
                "not backed up: one_file_system is set, and this is a mount or a btrfs subvolume; "
                + "add it to the paths, or exclude it"
            note(Note(.mountSkipped, subject: Self.text(system), text))
            facts.add(SourceWarning(.mountSkipped, at: path))
        }
        let names = isPassage || isBeyond ? nil : await list(folder, was: entry)
        var state = FolderState()
        if let names, names.pageCount > 1 { state.lastCompanions = DatabaseCompanions.last(among: names) }
        var ways = named.ways(from: system).sorted { $0.lexicographicallyPrecedes($1) }[...]
        for number in 0... {
            let seenAt = context.time.now
            var listing = await look(atPage: number, of: names, in: folder, was: entry, &state)
            let waysHere = ways.prefix(while: listing.reaches)
            ways = ways.dropFirst(waysHere.count)
            listing = await adding(named: waysHere, to: listing, in: folder)
            if listing.names == nil { exclusions.skip(system) }
            if number == 0, listing.names != nil { await judge(names, listing, of: folder, entry) }
            if listing.names != nil || !listing.entries.isEmpty {
                try await visit(listing, in: folder, seenAt: seenAt, &state)
            }
            let isLast = listing.before == nil
            if isLast || state.vanished.count >= 16 * NameList.pageSize { await confirm(&state.vanished, in: folder) }
            if isLast { return }
        }
    }

    /// Notes a folder whose content is not what it seems.
    private func judge(_ names: NameList?, _ firstPage: Listing, of folder: Folder, _ entry: SourceEntry) async {
        if let server = names.flatMap(LiveServer.name) {
            facts.add(SourceWarning(.liveServer, at: folder.path, detail: server))
        }
        guard firstPage.names?.isEmpty == true else { return }
        if await isOmittedSubvolume(entry, at: folder.system) {
            exclusions.skip(folder.system)
            facts.add(SourceWarning(.subvolume, at: folder.path))
        } else if exceptions.omittedMounts.contains(folder.system) {
            exclusions.skip(folder.system)
            facts.add(SourceWarning(.subvolume, at: folder.path, detail: "it is a mount point"))
        }
    }

    /// btrfs gives such a folder the inode number 2, which no other entry has there.
    private func isOmittedSubvolume(_ entry: SourceEntry, at system: SystemPath) async -> Bool {
        guard entry.stamp.inode == 2 else { return false }
        return (try? await tree.volume(at: system))?.hasSubvolumes == true
    }

    /// Every named path is saved, whatever kept the walk from it: a pattern, a cache tag, a mount, an unreadable folder.
    private func adding(named ways: ArraySlice<[UInt8]>, to listing: Listing, in folder: Folder) async -> Listing {
        guard !ways.isEmpty else { return listing }
        var listing = listing
        let present = Set(listing.entries.map(\.name))
        for name in ways where !present.contains(name) {
            let system = Self.join(folder.system, name)
            let isNamed = named.contains(system)
            // What stays unreached is reported at the end.
            guard let entry = try? await tree.entry(at: system), isNamed || entry.kind == .directory else { continue }
            listing.entries.append(entry)
            listing.names?.insert(name)
            if !isNamed { listing.passages.insert(name) }
        }
        listing.entries.sort { $0.name.lexicographicallyPrecedes($1.name) }
        return listing
    }

    /// The names that are not excluded; nil if the folder cannot be listed.
    private func list(_ folder: Folder, was entry: SourceEntry) async -> NameList? {
        do throws(TreeError) {
            let found = try await tree.names(in: folder.system)
            // What could be listed is saved all the same.
            if let failure = found.failure { report(folder.system, failure, in: folder) }
            return await kept(found.names, in: folder)
        } catch {
            await report(unlisted: folder, was: entry, error)
            return nil
        }
    }

    /// If the folder cannot be opened, the result has no names and stands for all remaining pages.
    private func look(
        atPage number: Int, of names: NameList?, in folder: Folder, was entry: SourceEntry, _ state: inout FolderState
    ) async -> Listing {
        guard let names else { return Listing() }
        let page = names.page(number)
        guard let first = page.first else { return Listing(names: []) }
        let bytes = page.map(\.bytes)
        do throws(TreeError) {
            let looked: [Result<SourceEntry, TreeError>]
            if names.pageCount == 1 {
                looked = try await tree.steadyEntries(bytes, in: folder.system)
            } else {
                // Listing a huge folder again for each of its pages would take hours.
                looked = try await tree.patientEntries(bytes, in: folder.system)
                state.vanished += zip(bytes, looked).filter(\.1.hasVanished).map(\.0)
            }
            var listing = Listing(entries: entries(page, looked, in: folder), names: Set(bytes))
            if number > 0 { listing.from = first.bytes }
            if number + 1 < names.pageCount { listing.before = names.page(number + 1).first?.bytes }
            return listing
        } catch {
            await report(unlisted: folder, was: entry, error)
            return Listing()
        }
    }

    /// Reports those of the names that the folder still lists, although they cannot be found.
    private func confirm(_ vanished: inout [[UInt8]], in folder: Folder) async {
        defer { vanished = [] }
        guard !vanished.isEmpty, let looked = try? await tree.steadyEntries(vanished, in: folder.system) else { return }
        for case (let name, .failure(let error)) in zip(vanished, looked) where error.kind != .vanished {
            report(Self.join(folder.system, name), error, in: folder)
        }
    }

    private func report(unlisted folder: Folder, was entry: SourceEntry, _ error: TreeError) async {
        // Programs delete their temporary folders, and make them anew.
        if error.kind == .vanished, !named.contains(folder.system),
            (try? await tree.entry(at: folder.system))?.stamp != entry.stamp
        {
            return
        }
        report(folder.system, error, in: folder)
    }

    private func report(_ path: SystemPath, _ error: TreeError, in folder: Folder) {
        facts.unlisted.insert(folder.path)
        report(path, error.description)
    }

    /// The names that are worth a look.
    private func kept(_ all: NameList, in folder: Folder) async -> NameList {
        var names =
            named.contains(folder.system) ? all : await exceptions.leavesOut.kept(all, in: folder.system, of: tree)
        if names.count < all.count { progress.update { $0.excluded += all.count - names.count } }
        let own = await exceptions.own.names(among: all, in: folder.system, of: tree)
        if !own.isEmpty {
            note(Note(.fileLeftOut, subject: Self.text(folder.system), "excluded: this node's own data"))
            names = names.keeping { !own.contains($0.bytes) }
            for name in all where own.contains(name.bytes) { exclusions.skip(Self.join(folder.system, name.bytes)) }
        }
        guard !exceptions.rules.isEmpty else { return names }
        return names.keeping { isKept(Self.join(folder.system, $0.bytes), in: folder, isDirectory: $0.isDirectory) }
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
                    exclusions.skip(large: system)
                    progress.update { $0.excluded += 1 }
                    continue
                }
                if RestoreLeftover.includes(entry), !named.contains(system) {
                    note(
                        Note(.fileLeftOut, subject: Self.text(system), "excluded: leftover from an interrupted restore")
                    )
                } else if RestoreLeftover.isAside(entry), !named.contains(system) {
                    progress.update { $0.excluded += 1 }
                } else if exceptions.own.contains(entry) {
                    exclusions.skip(system)
                    note(Note(.fileLeftOut, subject: Self.text(system), "excluded: this node's own data"))
                } else {
                    entries.append(entry)
                }
            // What was removed meanwhile is nobody's loss.
            case .failure(let error) where error.kind == .vanished: break
            case .failure(let error): report(system, error, in: folder)
            }
        }
        return entries
    }

    /// Excludes are applied before anything is looked at.
    private func isKept(_ system: SystemPath, in folder: Folder, isDirectory: Bool?) -> Bool {
        let (verdict, pattern) = exceptions.rules.verdict(
            on: system, in: folder.root ?? system, isDirectory: isDirectory)
        if let pattern { effective.insert(pattern) }
        if verdict == .leaveOut { progress.update { $0.excluded += 1 } }
        return verdict != .leaveOut
    }
}
