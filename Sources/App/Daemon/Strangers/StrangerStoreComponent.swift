import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// A second holder, for strangers. It has the node's alias, and neither links nor extensions.
struct StrangerStoreComponent: Component {
    let name = ComponentName.strangerStore
    let follows = [ComponentName.strangers, .holder]
    let environment: NodeEnvironment
    let network: NodeNetwork
    let owner: Latest<OwnerRole?>
    let friends: Latest<HolderRole?>
    let slot: Latest<HolderRole?>

    private static let servedMin: Duration = .seconds(12 * 3600)

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        let store = StrangerStore(configuration)
        if store.isNeeded {
            let role: HolderRole
            do { role = try await open(store, notice: configuration.strangers.notice) } catch {
                throw store.explaining(error)
            }
            let twin = try await role.run(in: slot, startup) { try await awaitEnd(of: role.context) }
            guard twin == nil else {
                throw Failure(.locked, "another process stores for strangers with this node's key")
            }
            guard !Task.isCancelled else { return }
            network.strangers.holder.isWanted.set(false)
            await network.strangers.disconnectHolder()
        }
        guard FileAccess.exists(store.directory.path) else { return }
        try await OwnerKeyFile.pool.run { try store.remove() }
        environment.logger.noting(
            Note(.strangersDeleted, "deleted the store for strangers, because they get no space here any more"))
    }

    private func open(_ store: StrangerStore, notice: Duration) async throws -> HolderRole {
        try store.requireOwnFolder()
        try store.directory.create()
        try store.directory.checkFileSystem(store.holder)
        let time = SystemTime()
        let departure = Departure(in: store.directory.state)
        try departure.set(store.holder.capacity > 0 ? nil : departure.end ?? time.now.advanced(by: notice))
        let alias = try environment.directory.aliasKeys()
        let opening = IndexOpening(directory: store.directory, log: environment.logger.noting)
        let own = OwnMailboxes { try await owner.value?.mailboxes.map(\.id) ?? [] }
        let used = await friendsBytes()
        return try await HolderRole.open(store.holder, opening, keys: alias, logger: environment.logger) {
            index, medium in
            HolderContext(
                keys: alias, index: index, heads: medium.heads, blobs: medium.blobs,
                fabric: network.strangers.holder.slot,
                time: time, entropy: SystemEntropy(),
                settings: store.settings(friendsBytes: used, sharesDisk: store.sharesDiskWithFriends()),
                isOwn: { await own.contains($0) }, limits: network.limitsWithoutLinks, departure: departure,
                quotaGroups: QuotaGroups(lookup: quotaGroup), note: environment.logger.noting)
        }
    }

    /// Follows the space that friends may still claim, and returns once the strangers' notice is over.
    private func awaitEnd(of context: HolderContext) async throws {
        // Asked again only for another run of the friends' holder, so that the disks may sleep.
        weak var comparedWith: HolderContext?
        var sharesDisk: Bool?
        while true {
            if let end = context.departure.end {
                let usage = try await context.index.usage()
                // A clock may be wrong at boot, and owners can move nothing while this node is off.
                let served = min(environment.configuration.value.strangers.notice, Self.servedMin)
                let isOver = end <= context.time.now && context.time.uptime - context.startedAt >= served
                if isOver || usage.chunks == usage.trashedChunks { return }
            }
            let changes = environment.configuration.changes()
            _ = try await context.time.limit(.seconds(60)) { await changes.first { true } }
            try Task.checkCancellation()
            let store = StrangerStore(environment.configuration.value)
            if let current = friends.value?.context, current !== comparedWith {
                (comparedWith, sharesDisk) = (current, nil)
            }
            let shares = sharesDisk ?? store.sharesDiskWithFriends()
            sharesDisk = shares
            context.liveSettings.set(store.settings(friendsBytes: await friendsBytes(), sharesDisk: shares))
        }
    }

    @Sendable private func quotaGroup(of node: NodeID) async throws -> [NodeID] {
        guard let line = network.strangers.line.value else { throw OpenNetwork.unconnected }
        return try await line.quotaGroup(of: node)
    }

    private func friendsBytes() async -> Int64 {
        (try? await friends.value?.service.context.index.usage().storedBytes) ?? 0
    }
}
