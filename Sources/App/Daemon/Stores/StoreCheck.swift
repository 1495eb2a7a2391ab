import Glibc
import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudPresentation
import QuloudRuntime
import QuloudS3
import QuloudServices
import QuloudSystem

/// Whether a disk or a bucket is fit for a store.
package struct StoreCheck: Sendable {
    private let choice: StoreChoice
    private var store: Configuration.Store { choice.store }
    private static let leastRoom: Int64 = 96 << 20

    init(_ choice: StoreChoice) { self.choice = choice }

    /// Throws what can be told without a node.
    package func run() async throws {
        let content = try await choice.look()
        guard content.id == nil else { throw Failure.otherPhrase(at: store.site) }
        _ = try await requireSpace(in: content.medium)
    }

    /// Runs blocking calls on the disk's own thread, and under its deadline.
    static func onDisk<Value: Sendable>(_ place: String, _ body: @escaping @Sendable () throws -> Value) async throws
        -> Value
    {
        do { return try await DiskMedium(place).inspect(body) } catch let error as BlobStoreError {
            throw Failure(ofStore: error)
        }
    }

    package static func requireMounted(_ folder: String) async throws {
        guard let point = try await onDisk(folder, { BlockDisk.unmountedPoint(above: folder) }) else { return }
        throw Failure(
            .notFound, "no disk is mounted on \(point)",
            hint: "mount it first; to use the system's disk on purpose, name another folder")
    }

    func requireSpace(in medium: any StoreMedium) async throws -> (free: Int64?, warnings: [String]) {
        if store.site.isDisk {
            try await Self.requireMounted(store.place)
            try await Self.onDisk(store.place) { try requireWritable() }
        }
        do { try await medium.requireEmpty() } catch {
            throw await choice.incompleteStore(on: medium) ?? Failure(ofStore: error)
        }
        let free = try await explained { try await medium.room()?.freeBytes }
        if let free, free < Self.leastRoom {
            throw Failure(
                .failed, "the disk in \(store.place) is full: it has \(Wording.bytes(free)) free",
                hint: "a store needs at least \(Wording.bytes(Self.leastRoom)); free some space, or use a larger disk")
        }
        return (free, try await examine(medium))
    }

    private func requireWritable() throws(Failure) {
        let folders = ["\(store.place)/\(DiskMedium.folderName)", store.place]
        guard !folders.contains(where: { FileAccess.permits(W_OK | X_OK, $0) }) else { return }
        let error = Errno(errno, "access")
        let advice = error.code == EROFS ? nil : WriteAdvice.ifOwnerless(store.place, store: store.name)
        throw Failure(
            .failed, "cannot write to \(store.place): \(error.message)",
            hint: advice ?? "mount the disk read-write, and run `sudo quloud stores add`")
    }

    /// Tries what a bucket does, and refuses what would lose data or promise too much.
    func examine(_ medium: any StoreMedium) async throws -> [String] {
        guard let bucket = medium as? any BucketMedium else { return [] }
        let traits = try await explained { try await bucket.traits() }
        guard store.lockFor == .zero || traits.isLockProven else {
            throw Failure(
                .failed, "\(store.place) \(traits.lockObstacle.text)",
                hint: "\(traits.lockObstacle.hint), or leave out --lock-for")
        }
        guard !traits.expiresObjects else {
            throw Failure(.failed, "\(store.place): \(BucketTraits.expiring)", hint: BucketTraits.expiringHint)
        }
        try await explained { try await (bucket as? S3Medium)?.tryRecovery() }
        return traits.warnings.map { "\(store.place): \($0)" }
    }

    /// - Parameter keyFile: of a store that was just made; nil for one that was there, which is only read.
    func tryRecovery(from id: NodeID, keyFile: [UInt8]?) async throws {
        let medium = try choice.medium()
        defer { medium.close() }
        let trial = StoreTrial(on: medium, at: store.site)
        try await explained {
            try await trial.read(id, keyFile: keyFile)
            if keyFile != nil, !store.site.isBucket { try await trial.write(SystemEntropy()) }
        }
    }

    func explained<Value>(_ work: () async throws -> Value) async throws -> Value {
        do { return try await work() } catch { throw Failure(ofStore: error) }
    }
}
