import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudPage
import QuloudServices
import QuloudSystem
import Synchronization

/// What the web UI does on the machine's disks and database servers.
extension PageAdministration {
    var helper: any RestoreHelper { directory.helper(isDaemon: true) }

    func disks() async -> [DiskReport] {
        await MachineDisks.all(for: (try? await folders.run(load)) ?? Configuration())
    }

    func pluggedDisks() async -> [PluggedDisk] { await MachineDisks.plugged(for: directory) }

    func add(_ store: SetupRequest.Store, named name: String) async throws -> [String] {
        let configuration = try await folders.run(load)
        let choice = try StoreChoice(store, named: name, among: configuration.stores)
        try await choice.makeFolder(with: helper)
        let prepared = try await StoreSetup(choice, for: configuration).prepare()
        do { try await edit { [paths] in try $0.put(prepared.store, among: try $0.before(paths).stores) } } catch {
            await prepared.undo()
            throw error
        }
        _ = try await node.perform(StoresRequest(resuming: name)) { _ in }
        return prepared.warnings
    }

    func moveFriendsData(to disk: String, progress: @escaping @Sendable (Int64, Int64) -> Void) async throws -> String {
        guard !isMoving.exchange(true, ordering: .acquiring) else {
            throw Failure(.locked, "other members' data is already being moved", hint: "wait until that has finished")
        }
        defer { isMoving.store(false, ordering: .releasing) }
        let (configuration, key) = (
            try await folders.run(load), try ConfigurationKey.find("holder.blob_dir", among: ConfigurationKey.all)
        )
        guard configuration.holder.store.isEmpty,
            let held = try await node.perform(StatusRequest(), emit: { _ in }).holder
        else {
            throw Failure(.usage, "this node keeps no data for members on its disks")
        }
        guard Environment.all()[key.environmentName] == nil else {
            throw Failure(.usage, "\(key.environmentName) sets the folder", hint: "remove that variable first")
        }
        let (source, target) = (
            directory.blobs(configuration.holder), try await BlobMove.folder(on: disk, configuration)
        )
        guard await !resolve(Array(target.utf8)).isAt(orBelow: await resolve(Array(source.utf8))) else {
            throw Failure(.usage, "other members' data is already there", hint: "choose another disk")
        }
        let move = BlobMove(directory)
        // The second pass takes what arrived during the first, so that the holder pauses only briefly.
        let needed = held.storedBytes + Int64(configuration.holder.reserveFree)
        try await move.copy(from: source, to: target, needed: needed) { progress($0, held.storedBytes) }
        try await move.copy(from: source, to: target, needed: 0) { _ in }
        try await edit { try $0.set(key, to: TOMLText.quote(target)) }
        return target
    }

    func connect(toDatabase url: String, password: String?) async throws {
        let (source, programs): (DumpSource, DumpPrograms)
        do { (source, programs) = (try DumpSource(url), DumpPrograms(directory)) } catch {
            throw Failure(.usage, "the database's address \(error.complaint)")
        }
        do { try await programs.test(source, password: password) } catch { throw Failure(.failed, "\(error)") }
        if let password { try await folders.run { try programs.save(password: password, for: source) } }
    }

    // MARK: The staging folder

    private static func staged(in folder: FileDescriptor?) -> [[UInt8]] {
        ((try? folder?.names()) ?? []).filter { !RestoreLeftover.isReserved($0[...]) }
    }

    func staging() async throws -> StagingReport {
        await folders.run { [paths] in
            let path = MachineFolders.restoreFolder(paths)
            return StagingReport(
                path: path, isEmpty: Self.staged(in: try? .open(Array(path.utf8), O_RDONLY | O_DIRECTORY)).isEmpty)
        }
    }

    func clearStaging() async throws {
        try await folders.run { [paths] in
            let path = MachineFolders.restoreFolder(paths)
            let folder: FileDescriptor
            do throws(Errno) {
                folder = try .open(Array(path.utf8), O_RDONLY | O_DIRECTORY | O_NOFOLLOW)
            } catch {
                // The first restore creates the folder, and its undo removes it again.
                guard error.code == ENOENT else { throw error }
                return
            }
            for name in Self.staged(in: folder) { try? folder.remove(name) }
            guard !Self.staged(in: folder).isEmpty else { return }
            throw Failure(
                .partly, "the node may not delete some of the files in \(path)",
                hint: "undo their restore, or run `sudo find \(Wording.argument(path)) -mindepth 1 -delete`")
        }
    }
}
