import Glibc
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudOwner
import QuloudPresentation
import QuloudRuntime
import QuloudS3
import QuloudServices
import QuloudSystem

/// Makes a store, or checks one that is there, so that it can be written to the configuration. The command does this
/// itself: it may write where the service may not.
package struct StoreSetup: Sendable {
    package struct Prepared: Sendable {
        package var store: Configuration.Store
        package var isNew = false
        package var warnings: [String] = []
        /// What a complete copy takes now.
        package var sealedBytes: Int64 = 0
        /// For when the configuration cannot take it.
        package var undo: @Sendable () async -> Void = {}

        package static func unchanged(_ store: Configuration.Store) -> Prepared { Prepared(store: store) }
    }

    private let choice: StoreChoice
    private let configuration: Configuration
    private var store: Configuration.Store { choice.store }
    private var check: StoreCheck { StoreCheck(choice) }

    package init(_ choice: StoreChoice, for configuration: Configuration) {
        (self.choice, self.configuration) = (choice, configuration)
    }

    /// - Parameter mayRecreate: a store that was emptied is made again.
    package func prepare(mayRecreate: Bool = true) async throws -> Prepared {
        let content = try await choice.look()
        let emptied = content.id == nil && mayRecreate ? try await emptiedNamesake() : nil
        try refuseTwin(of: content.id ?? emptied)
        var prepared =
            if let emptied {
                try await recreate(emptied, on: content.medium)
            } else if content.isExport {
                try await adoptExport()
            } else if let id = content.id {
                try await adopt(id, content)
            } else {
                try await create(on: content.medium)
            }
        if store.site.isDisk, let folder = await configuration.folder(onDiskOf: store.site) {
            prepared.warnings.append("\(store.place) is on the same disk as \(folder), and would be lost with it")
        }
        let isKnown = configuration.stores.contains { $0.id == prepared.store.id }
        try choice.keepCredentials(for: &prepared.store, in: configuration.directory)
        if choice.credentials != nil, !isKnown {
            prepared.undo = { [file = prepared.store.credentialsFile, undo = prepared.undo] in
                unlink(file)
                await undo()
            }
        }
        return prepared
    }

    /// Takes over the store of a bucket node that is stopped. Its objects stay as they are.
    package func convert(_ node: Configuration) async throws -> Prepared {
        let directory = node.directory
        guard !QuloudNode.isRunning(node), !directory.daemon.isThere else {
            throw Failure(
                .locked, "the bucket node is running",
                hint: "stop it for good with `systemctl disable --now quloud-bucket`")
        }
        let nodeKey = try BoundedFile.read(directory.nodeKey, sizeMax: 4096)
        let key = try await ask(.convert(nodeKey: nodeKey))
        let content = try await choice.look()
        guard let id = NodeID(hex: key.id), content.id != nil,
            try await content.medium.read("node") == Array("\(id)\n".utf8)
        else { throw Failure(.notFound, "\(store.place) does not contain the store of that bucket node") }
        try refuseTwin(of: id)
        if let known = configuration.stores.first(where: { $0.id == key.id }) { return Prepared(store: known) }
        if content.id == id, let file = content.keyFile { _ = try await ask(.check(id: key.id, keyFile: file)) }
        let indexes = StoreIndexes(configuration.directory)
        if directory.hasIndex, !directory.isRebuilding, try await indexes.adopt(directory.index, as: id) > 1 {
            await indexes.keep(Set(configuration.stores.compactMap(\.ownStore?.id)))
            throw Failure(
                .usage, "the bucket node also stores other members' data, which they would lose",
                hint: "start it, and have them move out with `quloud-bucket quota MEMBER 0`")
        }
        var prepared = Prepared(store: store, sealedBytes: key.sealedBytes)
        prepared.store.id = key.id
        prepared.warnings = try await check.examine(content.medium)
        try choice.keepCredentials(for: &prepared.store, in: configuration.directory)
        // The new marker also keeps the bucket node from ever writing there again.
        try await check.explained { try await content.medium.create(id, keyFile: key.keyFile) }
        return prepared
    }

    private func ask(_ purpose: StoreKeyRequest.Purpose) async throws -> StoreKeyReport {
        let request = StoreKeyRequest(store.name, at: store.site, purpose)
        return try await QuloudNode.perform(request, configuration: configuration, logger: .silent) { _ in }
    }

    private func refuseTwin(of id: NodeID?) throws(Failure) {
        if let twin = configuration.stores.first(where: { $0.id == id?.description }), twin.name != store.name {
            let what = twin.place == store.place ? "already contains store" : "contains a copy of store"
            throw Failure(
                .usage, "\(store.place) \(what) \(twin.name), which counts only once",
                hint:
                    "if it has moved, run `quloud stores add \(Wording.argument(twin.name)) \(Wording.argument(store.place))`; "
                    + "for a second replica, add an empty disk")
        }
        guard let namesake = configuration.stores.first(where: { $0.name == store.name }),
            namesake.id != id?.description
        else { return }
        throw Failure(
            .usage, "a store named \(store.name) exists, and it is not in \(store.place)",
            hint:
                "mount its disk there, or choose another name, or run `quloud stores remove \(Wording.argument(store.name))` first"
        )
    }

    private func emptiedNamesake() async throws -> NodeID? {
        guard configuration.stores.contains(where: { $0.name == store.name }), !store.isReadOnly,
            !configuration.owner.readOnly
        else { return nil }
        let all = try await QuloudNode.perform(StoresRequest(), configuration: configuration, logger: .silent) { _ in }
        return all.first { $0.name == store.name && $0.destination?.state == .emptied }.flatMap { NodeID(hex: $0.node) }
    }

    /// Under its old id, so that it keeps its settings. Opening it finds that its replicas are gone.
    private func recreate(_ id: NodeID, on medium: any StoreMedium) async throws -> Prepared {
        let (_, warnings) = try await check.requireSpace(in: medium)
        let key = try await ask(.check(id: id.description, keyFile: nil))
        try await check.explained { try await medium.create(id, keyFile: key.keyFile) }
        // The running node may open it at any moment, so nothing more is written.
        try await check.tryRecovery(from: id, keyFile: nil)
        var prepared = Prepared(store: store, warnings: warnings, sealedBytes: key.sealedBytes)
        prepared.store.id = key.id
        prepared.warnings.append("store \(store.name) had been deleted, and starts again empty")
        return prepared
    }

    private func adoptExport() async throws -> Prepared {
        guard store.isReadOnly else {
            throw Failure(
                .usage, "\(store.place) contains an export, which can only be read",
                hint: "add --read-only, or choose another folder on the disk for a new store")
        }
        var found = try await choice.found(for: nil)
        found.name = store.name
        return Prepared(store: found)
    }

    private func adopt(_ id: NodeID, _ content: StoreChoice.Content) async throws -> Prepared {
        if content.keyFile == nil, store.site.isBucket, try await content.medium.read("node") != nil {
            throw Failure(
                .usage, "\(store.place) contains the store of a bucket node",
                hint: "to make it an own store, run `quloud stores convert \(Wording.argument(store.name))`")
        }
        let key = try await ask(.check(id: id.description, keyFile: content.keyFile))
        var prepared = Prepared(store: store, sealedBytes: key.sealedBytes)
        prepared.store.id = id.description
        guard !store.isReadOnly, !configuration.owner.readOnly else { return prepared }
        if let disk = content.medium as? DiskMedium { try await FolderOwnership.take(disk.folder) }
        prepared.warnings = try await check.examine(content.medium)
        try await check.tryRecovery(from: id, keyFile: nil)
        return prepared
    }

    private func create(on medium: any StoreMedium) async throws -> Prepared {
        guard !store.isReadOnly, !configuration.owner.readOnly else {
            throw await choice.incompleteStore(on: medium)
                ?? Failure(.notFound, "there is no store to read in \(store.place)", hint: "check the place")
        }
        let (free, warnings) = try await check.requireSpace(in: medium)
        let key = try await ask(.new)
        guard let id = NodeID(hex: key.id) else { throw Failure(.failed, "the daemon gave no id for the store") }
        let disk = medium as? DiskMedium
        var prepared = Prepared(store: store, isNew: true, warnings: warnings, sealedBytes: key.sealedBytes) {
            await disk?.undoCreation()
            await (medium as? RcloneMedium)?.undoCreation()
        }
        prepared.store.id = key.id
        do {
            try await check.explained { try await medium.create(id, keyFile: key.keyFile) }
            if let disk { try await StoreCheck.onDisk(store.place) { try requireOwnAccess(to: disk.folder) } }
            try await check.tryRecovery(from: id, keyFile: key.keyFile)
        } catch {
            await prepared.undo()
            throw error
        }
        if let free, free < key.sealedBytes {
            let (has, needs) = (Wording.bytes(free), Wording.bytes(key.sealedBytes))
            prepared.warnings.append("\(store.place) has \(has) free, but the backups already take \(needs)")
        }
        return prepared
    }

    /// exFAT and NTFS give every file the owner and the mode of the mount.
    private func requireOwnAccess(to folder: String) throws(Failure) {
        var status = stat()
        guard stat(folder, &status) == 0, status.st_uid != geteuid(), status.st_mode & 0o002 == 0,
            status.st_gid != getegid() || status.st_mode & 0o020 == 0
        else { return }
        guard let advice = WriteAdvice.ifOwnerless(store.place, store: store.name) else {
            throw Failure(
                .failed, "the node's user could not write to \(folder), which belongs to user \(status.st_uid)",
                hint: "if you made that folder, remove it; if its file system cannot keep owners, mount it with "
                    + "`-o uid=\(geteuid())`")
        }
        throw Failure(
            .failed, "the node's user could not write to \(store.place), whose file system has no owners", hint: advice)
    }

}
