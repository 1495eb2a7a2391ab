import QuloudCore

/// Why one destination has no space for this owner, and what the user can do about it. Errors and status take their
/// words from here, for every kind of destination.
package struct SpaceShortage: Sendable, Equatable {
    package var kind: DestinationKind
    /// Nil if it does not say, as holders up to version 0.4 do not.
    package var limit: SpaceLimit?
    /// A holder whose store does not work announces no space either.
    package var trouble: String?
    /// Its store cannot be read either, so freeing space would not help.
    package var isUnusable = false
    /// Pruned data that it still stores, so that another prune would free nothing.
    package var prunedBytes: Int64?
    /// An own disk that other programs need too.
    package var sharesDisk = false
    /// How long Object Lock keeps deleted objects in an own bucket.
    package var lock = Duration.zero
    package var keepsVersions = false
    /// The disk of an export, which takes a member's place.
    package var isExport = false
    /// The largest partial snapshot, which nothing forgets by itself while its backup fails.
    package var partial: SnapshotID?
    /// The name of an own store.
    package var store = ""
    /// An own store would have no whole snapshot without its pruned data.
    package var keepsOldSnapshots = false

    package init(_ kind: DestinationKind, limit: SpaceLimit?) { (self.kind, self.limit) = (kind, limit) }

    /// Completes "NAME is".
    package var state: String { trouble ?? "full\(explanation)" }

    /// Completes "NAME is full"; empty if the cause is unknown.
    package var explanation: String {
        guard kind != .bucket else { return ": the bucket has reached its cap" }
        guard kind != .remote else { return ": the server has no space left for it" }
        switch limit {
        case nil: return ""
        case .quota: return ": this node has reached its quota there"
        case .capacity: return ": it has reached the capacity that it offers"
        case .disk: return kind == .disk ? ": its disk has no space left" : ": its disk or bucket has no space left"
        case .reserve:
            guard kind == .disk else { return ": only the reserve that it keeps free is left on its disk" }
            let size = Wording.bytes(OwnStore.reserve(sharesDisk: sharesDisk))
            let purpose = sharesDisk ? "other programs on that disk" : "forgetting and pruning"
            return ": only the reserve of \(size) is left, which the node keeps free for \(purpose)"
        }
    }

    package var hint: String {
        guard trouble == nil else { return "run `quloud status` on that machine, or ask its administrator to" }
        guard !isExport else { return "free some space on the disk, or export to a larger one" }
        return switch kind {
        case .stranger:
            "a stranger cannot be asked for more; add an own store, or back up less; pruned data counts until its "
                + "deletion lock ends"
        case .member: "ask its administrator to \(request); or add a holder; or \(freeingAtMember)"
        case .disk: "free some space on the disk, or \(forgetting)"
        case .bucket: "raise the cap at the provider, or \(forgetting)\(delay)"
        case .remote: "free some space on the server or raise its quota, or \(forgetting)"
        }
    }

    private var request: String {
        switch limit {
        case .quota: "raise your quota with `quloud quota NAME SIZE`"
        case .capacity: "offer more with `quloud config set holder.capacity SIZE`"
        case .reserve: "free some space on that disk, or to lower `holder.reserve_free`"
        case .disk: "make space there"
        case nil: "check its disk, its capacity and your quota with `quloud status`"
        }
    }

    /// Always every step: snapshots, unfinished uploads and pruned data can each take the space, and often all do.
    private var freeingAtMember: String {
        let locked = prunedBytes.map { ", as it does for \(Wording.bytes($0)) now" } ?? ""
        return "back up less: removing a file frees nothing until you forget the snapshots that have it "
            + "(`quloud forget SNAPSHOT`) and run `quloud prune --unfinished`; unless they run "
            + "`quloud holdings unlock NAME` before that prune, the deletion lock keeps the space for weeks\(locked)"
    }

    private var forgetting: String {
        if keepsOldSnapshots {
            return "delete its old snapshots with `quloud prune --make-room \(Wording.argument(store))` (it keeps "
                + "them because it has no newer one in full, and it will have none until that fits)"
        }
        return Self.roomHint(for: store) + (partial.map { ", such as the partial snapshot \($0.short)" } ?? "")
    }

    package static func roomHint(for store: String) -> String {
        "run `quloud stores room \(Wording.argument(store))` to see what would make room"
    }

    private var delay: String {
        if lock > .zero {
            return ", but Object Lock keeps deleted data in the bucket until its lock ends, for up to "
                + Wording.count(Int((lock * 2).components.seconds + 86_399) / 86_400, "day")
        }
        return keepsVersions ? ", once a lifecycle rule has removed the bucket's old versions" : ""
    }
}

extension StoreState {
    /// Completes "NAME is"; nil while the store works.
    var trouble: String? {
        guard condition != .working else { return nil }
        return (condition == .readOnly ? "read-only" : "unusable") + (faultText.map { ": \($0)" } ?? "")
    }
}

extension OwnStore {
    /// The space that ordinary uploads leave free on a disk.
    package static func reserve(sharesDisk: Bool) -> Int64 { sharesDisk ? 1 << 30 : 64 << 20 }
}

extension KnownStore {
    /// For a write that the disk or the bucket itself has refused.
    package var noSpaceFailure: Failure { failure(at: .disk) }

    /// For an open disk that has only its reserve left; nil for any other store.
    package var reserveFailure: Failure? {
        guard let room else { return nil }
        return room < Announcement.roomMin ? failure(at: .reserve) : nil
    }

    /// The free bytes of an open disk beyond its reserve.
    var room: Int64? {
        guard attached != nil, let freeBytes, store.kind.reportsSpace else { return nil }
        return freeBytes - OwnStore.reserve(sharesDisk: record.sharesDisk)
    }

    private func failure(at limit: SpaceLimit) -> Failure {
        let shortage = shortage(limit)
        return Failure(.partly, "store \(store.name) is \(shortage.state)", hint: shortage.hint)
    }

    fileprivate func shortage(_ limit: SpaceLimit) -> SpaceShortage {
        var shortage = SpaceShortage(status.kind, limit: limit)
        shortage.sharesDisk = record.sharesDisk
        shortage.lock = .seconds(store.site.lockSeconds)
        shortage.keepsVersions = record.traits.isVersioned
        (shortage.store, shortage.keepsOldSnapshots) = (store.name, record.keepsOldSnapshots)
        return shortage
    }
}

extension OwnerContext {
    /// Uses no network.
    package func shortage(at node: NodeID, limit: SpaceLimit?) async throws(CatalogError) -> SpaceShortage {
        guard let known = stores[node] else {
            var shortage = SpaceShortage(destinations[node].kind, limit: limit)
            shortage.prunedBytes = try await catalog.pendingReleases()[node]?.bytes
            shortage.isExport = policy.exportDisk?.node == node
            return shortage
        }
        // Nothing else limits an own store before its disk does.
        var shortage = known.shortage(limit ?? .reserve)
        shortage.partial = try await catalog.allSnapshots().partial.max { $0.bytes < $1.bytes }?.id
        return shortage
    }

    /// This is found out after the write that failed, so the hint that status has from that is renewed.
    package func note(keepsOldSnapshots: Bool, in store: NodeID) async throws {
        try await note(about: store) { $0.keepsOldSnapshots = keepsOldSnapshots }
        let hint = try await shortage(at: store, limit: nil).hint
        let writability = destinations[store].writability
        guard writability.value == .full, let cause = writability.cause, cause.hint != hint else { return }
        destinations.apply(.full(Failure(cause.kind, cause.messages, hint: hint)), to: store)
    }
}

/// The destinations that could take a chunk have no space for it.
package struct DestinationsFull: PeerError, Sendable, Equatable {
    /// With the labels of peers and the names of own stores.
    package let labels: [NodeID: String]
    package private(set) var shortages: [NodeID: SpaceShortage]

    /// Asks them why, since a refusal does not say.
    init(_ nodes: Set<NodeID>, in context: OwnerContext) async throws(CatalogError) {
        let profiles = await Greeting(context).ask(nodes.sorted())
        try await StoreCheck(context).record(
            profiles.filter { context.destinations[$0.key].kind.isPeer && $0.value.worksWith(.own) })
        var (labels, shortages) = ([NodeID: String](), [NodeID: SpaceShortage]())
        for node in nodes {
            labels[node] = context.stores[node]?.store.name ?? context.destinations[node].label
            shortages[node] = try await context.shortage(at: node, limit: profiles[node]?.store.limit)
            shortages[node]?.trouble = profiles[node]?.store.trouble
            shortages[node]?.isUnusable = profiles[node]?.store.condition == .unusable
        }
        (self.labels, self.shortages) = (labels, shortages)
    }

    /// With what has been found out since about the stores' old snapshots.
    package func updated(in context: OwnerContext) -> DestinationsFull {
        var full = self
        for known in context.stores.all {
            full.shortages[known.id]?.keepsOldSnapshots = known.record.keepsOldSnapshots
        }
        return full
    }

    package func explain(naming name: (NodeID) -> String?) -> Failure {
        let named = shortages.map { node, shortage in
            let label = labels[node] ?? ""
            let called =
                switch shortage.kind {
                case .member: Self.names(of: [node: label], name).joined()
                case .stranger: Strangers.namePrefix + node.short
                case .disk, .bucket, .remote: "store \(label)"
                }
            return (name: called, shortage: shortage)
        }.sorted { $0.name < $1.name }
        let causes = named.map { "\($0.name) is \($0.shortage.state)" }.joined(separator: "; ")
        let hints = Dictionary(grouping: named, by: \.shortage.hint).map { hint, alike in
            alike.count == named.count ? hint : "\(alike.map(\.name).joined(separator: ", ")): \(hint)"
        }
        let start = named.contains(where: \.shortage.kind.isPeer) ? "cannot store the data: " : ""
        return Failure(.partly, start + causes, hint: hints.sorted().joined(separator: ". "))
    }
}
