import QuloudCore
import QuloudOwner

/// Backups whose content is not simply at their paths.
extension OwnerService {
    /// Has the task read each location under the name beside it.
    func read(_ locations: [[UInt8]], as names: [[UInt8]], in task: inout BackupTask) async {
        (task.paths, task.unreadable) = ([], [])
        for (location, typed) in zip(locations, names) {
            let name = await tree.resolvePresent(typed)
            do throws(TreeError) {
                task.places.append(SourcePlace(name, at: try await tree.resolve(location)))
                task.paths.append(name)
            } catch {
                let reason = TreeError(error.kind, "cannot read it from \(RawText(bytes: location)): \(error)")
                task.unreadable.append(RootUnreadable(path: name, error: reason))
            }
        }
    }

    /// The mounts below the task's paths that are no mounts in the places where those are read. A snapshot of a file system
    /// has only their mount points.
    func mountsOmitted(from task: BackupTask) async -> [SystemPath] {
        let mounts = await tree.mountPoints()
        var omitted: [SystemPath] = []
        for mount in mounts.sorted(by: { $0.lexicographicallyPrecedes($1) }) {
            let location = task.places.location(of: mount)
            guard !mounts.contains(location), !task.places.contains(where: { $0.name == mount }),
                (try? await tree.entry(at: location)) != nil
            else { continue }
            omitted.append(mount)
        }
        return omitted
    }

    func addDumps(of set: BackupSet, to task: inout BackupTask) {
        guard let runner = sets.sources.dumps else { return }
        let attributes = EntryAttributes(
            mode: 0o600, user: runner.account.user, group: runner.account.group,
            modifiedSeconds: context.time.now.seconds, modifiedNanoseconds: 0)
        for source in set.dumps {
            let path = Array(source.path.utf8)
            task.paths.append(path)
            let omission = Latest<String?>(nil)
            task.streams.append(
                SourceStream(at: path, attributes, omission: omission) { () throws(TreeError) in
                    try await runner.start(source) { omission.set($0) }
                })
        }
    }

    /// Runs `work` with a task that reads from btrfs snapshots, if the set asks for them.
    func frozen<Value>(_ task: BackupTask, of set: BackupSet, _ work: (BackupTask) async throws -> Value) async throws
        -> Value
    {
        guard set.takesBtrfsSnapshot, let helper = sets.sources.helper else { return try await work(task) }
        var task = task
        let dumps = set.dumps.map { Array($0.path.utf8) }
        if task.places.isEmpty {
            task.places = task.paths.filter { !dumps.contains($0) }.map { SourcePlace($0, at: $0) }
        }
        // Mounts that are read live come last.
        let live = Array(task.places.prefix { [paths = task.paths] in paths.contains($0.name) })
        var folders: [SystemPath] = []
        for place in live {
            let isFolder = (try? await tree.entry(at: place.location))?.kind == .directory
            folders.append(
                isFolder
                    ? place.location : Array(place.location[..<(place.location.lastIndex(of: UInt8(ascii: "/")) ?? 0)]))
        }
        // Rows name files, so the dumps must be the older.
        for (index, stream) in task.streams.enumerated() { task.streams[index] = await stream.begun() }
        let snapshots: any FrozenFolders
        do { snapshots = try await helper.freeze(folders) } catch {
            throw Failure(
                .failed, "\(set.name) was not backed up: cannot take its btrfs snapshot: \(error)",
                hint: "keep only folders on btrfs in this set, or turn its btrfs snapshot off")
        }
        for (index, (folder, frozen)) in zip(folders, snapshots.places).enumerated() {
            task.places[index].location = frozen + live[index].location.dropFirst(folder.count)
        }
        // A snapshot has nothing of what is mounted in its folders.
        for mount in await tree.mountPoints() where !live.contains(where: { $0.location == mount }) {
            let above = live.filter { mount.isAt(orBelow: $0.location) }
            task.places += above.map { SourcePlace($0.name + mount.dropFirst($0.location.count), at: mount) }
        }
        do {
            let value = try await work(task)
            await snapshots.close()
            return value
        } catch {
            await snapshots.close()
            throw error
        }
    }
}
