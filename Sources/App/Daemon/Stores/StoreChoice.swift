import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudS3
import QuloudServices
import QuloudSystem

/// A disk or bucket as the user has named it, before anything is known of its content.
package struct StoreChoice: Sendable, Equatable {
    package var store: Configuration.Store
    /// The content of a credentials file, of which the node keeps its own copy.
    package var credentials: [UInt8]? {
        get { given?.value }
        set { given = newValue.map { Latest($0) } }
    }
    /// rclone may replace a token before the node has made that copy.
    private var given: Latest<[UInt8]>?

    package init(_ store: Configuration.Store, credentials: [UInt8]? = nil) {
        self.store = store
        self.credentials = credentials
    }

    package static func == (first: Self, second: Self) -> Bool {
        first.store == second.store && first.credentials == second.credentials
    }

    func medium() throws -> any StoreMedium { try store.site.medium(credentials: given) }

    /// What is there now.
    struct Content: Sendable {
        let medium: any StoreMedium
        /// Nil if there is no store.
        let id: NodeID?
        let keyFile: [UInt8]?
        /// It is a disk from `export` or `holdings export`.
        let isExport: Bool
    }

    /// Writes nothing.
    func look() async throws -> Content {
        if let complaint = store.complaints.first { throw Failure(.usage, complaint, hint: "see `quloud help stores`") }
        if store.site.isDisk { try await StoreCheck.onDisk(store.place) { try requireFolder() } }
        let medium = try medium()
        do throws(BlobStoreError) {
            guard let id = try await medium.identity() else {
                return Content(medium: medium, id: nil, keyFile: nil, isExport: false)
            }
            let keyFile = try await StoreKeyFile.all(on: medium).first?.bytes
            let plain = keyFile == nil && store.site.isDisk ? try await medium.read(StoreKeyFile.plainName) : nil
            return Content(medium: medium, id: id, keyFile: keyFile, isExport: plain != nil)
        } catch { throw Failure(ofStore: error) }
    }

    /// The store that is there, for reading it: with its id, and the name that its owner gave it.
    /// - Parameter keys: refuses a store of any other phrase.
    func found(for keys: OwnerKeys?) async throws -> Configuration.Store {
        let content = try await look()
        guard let id = content.id else { throw await nothing(in: content.medium, for: keys) }
        var found = store
        (found.id, found.name) = (id.description, content.isExport ? "handed-back" : "source")
        found.isReadOnly = found.isReadOnly || content.isExport
        guard let keys else { return found }
        if content.isExport {
            guard try await StoreHeads(on: content.medium).head(for: keys.headKey) != nil else {
                throw Failure(
                    .wrongKey, "the disk in \(store.place) has no catalog head for this recovery phrase",
                    hint: "check the phrase; or recover from your holders, and then run `quloud restore` with --from")
            }
            return found
        }
        guard let file = content.keyFile.flatMap(StoreKeyFile.init) else { throw Failure.damagedKey(at: store.site) }
        let files = try await StoreKeyFile.all(on: content.medium)
        guard let key = files.compactMap({ $0.open(with: keys) }).first else {
            guard file.owner != keys.headKey else { throw Failure.damagedKey(at: store.site) }
            throw Failure.otherPhrase(at: store.site, wasEntered: true)
        }
        if OwnStore.isName(key.name) { found.name = key.name }
        return found
    }

    /// Copies the credentials to where the node can read them, and names that file in `store`.
    func keepCredentials(for store: inout Configuration.Store, in directory: DataDirectory) throws {
        guard let credentials else { return }
        let key = store.site.isBucket ? try S3Credentials(file: credentials).file : credentials
        try DataDirectory(path: directory.credentials).create()
        store.credentialsFile = directory.credentialsFile(of: store)
        try KeyFile.write(key, to: Array(store.credentialsFile.utf8), replacing: true)
    }

    /// Deletes the node's copy of a store's credentials.
    package static func forgetCredentials(of store: Configuration.Store, in configuration: Configuration) {
        if store.credentialsFile.hasPrefix(configuration.directory.credentials + "/") { unlink(store.credentialsFile) }
    }

    private func nothing(in medium: any StoreMedium, for keys: OwnerKeys?) async -> Failure {
        let wasDeleted = await (medium as? S3Medium)?.hasDeletedStore()
        if wasDeleted == true {
            return Failure(
                .notFound,
                store.asOf > 0
                    ? "there was no store in \(store.place) yet at that time"
                    : "the store in \(store.place) was deleted, but the bucket has its old versions",
                hint: "use --as-of TIME, with a time after the last good backup and before the damage")
        }
        if let failure = await incompleteStore(on: medium, for: keys) { return failure }
        guard store.site.kind != .remote else {
            return Failure(
                .notFound, "there is no store in \(store.place)",
                hint: "check the path; in a copy of a disk, that ends in /\(DiskMedium.folderName)")
        }
        let doubt = "; the node cannot list old versions, so if it was deleted, allow the key s3:ListBucketVersions"
        return Failure(
            .notFound, "there is no store in \(store.place)",
            hint: store.site.isBucket
                ? "check the bucket's name and the prefix; in a copy of a disk, that ends in /\(DiskMedium.folderName)"
                    + (wasDeleted == nil ? doubt : "")
                : "mount the disk, and name the folder that contains \(DiskMedium.folderName)")
    }

    private func requireFolder() throws(Failure) {
        var status = stat()
        let code = stat(store.place, &status) == 0 ? (status.st_mode & S_IFMT == S_IFDIR ? 0 : ENOTDIR) : errno
        guard code != 0 else { return }
        let problem =
            switch code {
            case ENOENT: "does not exist"
            case ENOTDIR: "is not a folder"
            default: "cannot be read: \(Errno(code, "stat").message)"
            }
        // As restic and rclone users write a server.
        let remote = store.place.contains(":") ? "; write a remote of rclone as rclone:REMOTE:PATH" : ""
        throw Failure(
            .notFound, "\(store.place) \(problem)", hint: "mount the disk, and name its mount point" + remote)
    }
}

extension DataDirectory {
    /// The node's copies of its stores' credentials.
    var credentials: String { path + "/credentials" }
}
