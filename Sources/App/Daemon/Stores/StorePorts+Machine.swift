import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudS3
import QuloudSQLite
import QuloudServices
import QuloudSystem

extension StorePorts {
    init(_ environment: NodeEnvironment) {
        let indexes = StoreIndexes(
            environment.directory, isBeside: environment.configuration.value.links.isBesideDaemon)
        let uploadRate: @Sendable () -> Double? = {
            environment.configuration.value.limits.rules.up.rate(at: SystemTime().now)
        }
        self.init(
            medium: { try $0.medium(uploadRate: uploadRate) },
            openIndex: { try await indexes.open($0, log: environment.logger.noting) },
            keepIndexes: indexes.keep, sharesDisk: { await environment.configuration.value.folder(onDiskOf: $0) != nil }
        )
        foldersOnDisk = { await $0.folders(onItsDiskAmong: $1).map(Set.init) }
        volume = { site in await site.onOwnThread { BlockDisk.volume(under: site.place) } }
        mountPoints = { await DiskMount.inventory().mountPoints(ofUUID: $0) }
        unmount = { try await DiskMount.installed(on: $0.place)?.eject() }
    }
}

extension StoreSite {
    /// - Parameters:
    ///   - given: instead of the content of its file.
    ///   - uploadRate: for rclone, whose connections the node cannot pace.
    func medium(credentials given: Latest<[UInt8]>? = nil, uploadRate: @escaping @Sendable () -> Double? = { nil })
        throws -> any StoreMedium
    {
        switch kind {
        case .disk: DiskMedium(place)
        case .bucket: try bucketMedium(given: given?.value)
        case .remote: try remoteMedium(given: given, uploadRate: uploadRate)
        }
    }

    private func bucketMedium(given: [UInt8]?) throws -> S3Medium {
        guard let address = BucketAddress(place), let endpoint = S3Endpoint(endpoint) else {
            throw Failure(.usage, "\(place) needs an endpoint", hint: "see `quloud help stores`")
        }
        var settings = S3Settings(address: address, endpoint: endpoint, region: region)
        (settings.lockFor, settings.terms) = (.seconds(lockSeconds), .ownStore)
        settings.busyFor = MediumDeadline.unresponsive
        return S3Medium(
            settings, asOf: asOf > 0 ? Timestamp(seconds: asOf) : nil, credentialsFile: credentialsFile, given: given,
            remedy: "set them with `quloud stores edit NAME --credentials FILE`")
    }
}

extension Configuration {
    /// The data directory or a path of a backup set that is on the same disk as the store.
    func folder(onDiskOf site: StoreSite) async -> String? {
        await site.folders(onItsDiskAmong: backups.flatMap(\.paths) + [node.dataDirectory])?.first
    }
}

extension StoreSite {
    /// nil if a folder does not respond.
    fileprivate func folders(onItsDiskAmong folders: [String]) async -> [String]? {
        await onOwnThread { [place] in folders.filter { BlockDisk.isSame($0, place) } }
    }

    /// For a look at a mount that may hang; nil if it does.
    fileprivate func onOwnThread<Value: Sendable>(_ look: @escaping @Sendable () -> Value) async -> Value? {
        let search: @Sendable () async throws -> Value = {
            try await withoutAwaitingCancellation {
                await BlockingPool(label: "quloud.store.disk", width: 1).run(look)
            }
        }
        return try? await SystemTime().limit(.seconds(20), search)
    }
}

/// The indexes of own stores, each in a folder of the data directory.
struct StoreIndexes: Sendable {
    private let root: String
    /// Beside a daemon, whose indexes are copied instead of rebuilt.
    private let originals: String?

    init(_ directory: DataDirectory, isBeside: Bool = false) {
        root = directory.path + "/stores"
        originals = isBeside ? directory.path + "/../stores" : nil
    }

    func open(_ id: NodeID, log: @escaping @Sendable (Note) -> Void) async throws -> StoreIndex {
        let directory = DataDirectory(path: "\(root)/\(id)")
        try directory.create()
        if let original = originals.map({ DataDirectory(path: "\($0)/\(id)") }), !directory.hasIndex,
            original.hasIndex, !original.isRebuilding
        {
            try await adopt(original.index, as: id)
        }
        let opening = IndexOpening(directory: directory, log: log)
        return opening.storeIndex(try await opening.open(), of: StoreID(id.value))
    }

    /// Makes a copy of another index that of a store. Returns how many members it has chunks of.
    @discardableResult
    func adopt(_ original: String, as id: NodeID) async throws -> Int {
        let directory = DataDirectory(path: "\(root)/\(id)")
        try directory.create()
        try await OwnerKeyFile.pool.run { try Database.copy(original, to: directory.index) }
        let index = try await SQLiteChunkIndex.open(at: directory.index)
        let members = try await index.usageByMember().values.count { $0.neededBytes > 0 }
        await directory.indexClosed.closing { try await index.close() }
        return members
    }

    /// What cannot be deleted now is tried again at the next start.
    @Sendable func keep(_ ids: Set<NodeID>) async {
        await DataDirectory.files.run { [root] in
            guard let folder = try? FileDescriptor.open(Array(root.utf8), O_RDONLY | O_DIRECTORY) else { return }
            for name in (try? folder.names()) ?? [] {
                guard let id = NodeID(hex: String(decoding: name, as: UTF8.self)), !ids.contains(id) else { continue }
                try? folder.removeTree(name)
            }
        }
    }
}
