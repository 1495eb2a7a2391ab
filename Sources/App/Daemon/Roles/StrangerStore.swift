import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Where a node keeps strangers' data: in an index and a store of their own, so that it never takes the place of a
/// friend's.
struct StrangerStore: Sendable {
    let directory: DataDirectory
    let holder: Configuration.Holder
    private let configuration: Configuration

    init(_ configuration: Configuration) {
        self.configuration = configuration
        directory = DataDirectory(path: configuration.directory.path + "/strangers")
        var holder = configuration.holder
        holder.capacity = configuration.strangers.capacity
        holder.grant = configuration.strangers.grant
        holder.blobDirectory = configuration.strangers.blobDirectory
        holder.store = ""
        self.holder = holder
    }

    var blobs: String { directory.blobs(holder) }
    /// After an offer is withdrawn, strangers may still fetch their data.
    var isNeeded: Bool {
        holder.capacity > 0
            || directory.hasIndex && configuration.strangers.notice > .zero && configuration.hasManagedNetwork
    }

    /// Nothing in them says whose machine this is.
    /// - Parameters:
    ///   - friendsBytes: what friends have stored on this node.
    ///   - sharesDisk: from `sharesDiskWithFriends`.
    func settings(friendsBytes: Int64, sharesDisk: Bool) -> HolderSettings {
        var anonymous = Configuration()
        anonymous.holder = holder
        anonymous.node.dailyHour = configuration.node.dailyHour
        var settings = HolderSettings(anonymous)
        settings.isForStrangers = true
        if sharesDisk, hasFriendsOnDisk {
            settings.reserveFreeBytes += max(0, Int64(configuration.holder.capacity) - friendsBytes)
        }
        return settings
    }

    /// The blobs first, so that an interrupted removal is taken up again.
    func remove() throws {
        // `blob_dir` may name another store by mistake.
        if (try? StoreOpening(directory: directory, blobs: blobs).inspect()) != nil {
            try BlobMirror(from: blobs, to: blobs).removeSource()
        }
        let parent = try FileDescriptor.open(Array(configuration.directory.path.utf8), O_RDONLY | O_DIRECTORY)
        try parent.removeTree(Array("strangers".utf8))
    }

    /// A new index would adopt whichever store it finds.
    func requireOwnFolder() throws {
        guard try StoreOpening(directory: directory, blobs: blobs).note() == nil, !holder.blobDirectory.isEmpty,
            let names = try? FileDescriptor.open(Array(blobs.utf8), O_RDONLY | O_DIRECTORY).names(),
            names.contains(where: { !SystemEntry.matches(bytes: $0) })
        else { return }
        throw Failure(.usage, "\(blobs) is not empty", hint: "give strangers a folder of their own")
    }

    /// The usual hints are about the files of the friends' store.
    func explaining(_ error: any Error) -> Failure {
        let failure = Failure(explaining: error)
        guard (try? StoreOpening(directory: directory, blobs: blobs).note()) != nil else {
            return Failure(
                failure.kind, failure.message,
                hint: "name an empty folder on a local disk that belongs to the node's user")
        }
        return Failure(
            failure.kind, failure.message,
            hint: "mount its disk; to change the folder, stop the node and move the contents first; to delete the "
                + "strangers' data instead, run `quloud strangers offer 0 --now`")
    }

    func status(_ running: HolderContext?) async -> StrangerStatus.Offer? {
        guard isNeeded else { return nil }
        let each = holder.grant > 0 ? min(holder.grant, holder.capacity) : holder.capacity
        var offer = StrangerStatus.Offer(capacityBytes: Int64(holder.capacity), eachBytes: Int64(each), folder: blobs)
        let usage = try? await running?.index.usage()
        offer.storedBytes = usage?.storedBytes
        offer.damagedChunks = usage.map { $0.damagedChunks + $0.missingChunks }
        offer.freeBytes = try? await running?.freeBytesSoon()
        offer.endsAt = running?.departure.end?.milliseconds
        offer.problem = running?.watch.problem
        return offer
    }

    private var hasFriendsOnDisk: Bool { configuration.holder.enabled && configuration.holder.store.isEmpty }

    /// True when in doubt. Subvolumes of one pool have different device numbers, but the same free space.
    /// Touches both disks.
    func sharesDiskWithFriends() -> Bool {
        guard hasFriendsOnDisk else { return false }
        let free = [blobs, configuration.directory.blobs(configuration.holder)].compactMap {
            try? FileDescriptor.open(Array($0.utf8), O_RDONLY | O_DIRECTORY).room().free
        }
        return free.count < 2 || abs(free[0] - free[1]) < 1 << 30
    }
}
