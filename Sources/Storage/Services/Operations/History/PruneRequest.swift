import QuloudCore
import QuloudMembership
import QuloudOwner

/// `quloud prune`: holders let go of what no snapshot needs.
package struct PruneRequest: Operation {
    package static let name = "prune"
    package static let fabricNeed = FabricNeed.always
    package var canPause: Bool { true }

    /// Only tells what would go.
    package var isDry: Bool
    /// Also drops the uploads of backups that made no snapshot. Optional, because older commands do not send it.
    package var dropsUnfinished: Bool?
    /// An own store that is to delete pruned data even if it then has no whole snapshot.
    package var makesRoomIn: String?

    package init(isDry: Bool = false, dropsUnfinished: Bool = false, makesRoomIn: String? = nil) {
        (self.isDry, self.dropsUnfinished, self.makesRoomIn) = (isDry, dropsUnfinished, makesRoomIn)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PruneReport {
        let owner = try node.owner()
        let store = try makesRoomIn.map(owner.store(named:))
        if let store, store.writable == nil {
            throw Failure(
                .failed, "cannot make room in store \(store.store.name): it cannot be written to now",
                hint: "`quloud stores` says why")
        }
        let (result, took) = try await owner.timed {
            try await owner.prune(
                isDry: isDry, dropsUnfinished: dropsUnfinished == true, observer: OperationEvent.observer(emit))
        }
        if let store, !isDry { try await owner.giveUpOldSnapshots(in: store, OperationEvent.observer(emit)) }
        if dropsUnfinished == true {
            for partial in try await owner.context.catalog.allSnapshots().partial {
                let text =
                    "partial snapshot \(partial.id.short) still keeps \(Wording.bytes(partial.bytes)); to free that too, "
                    + "run `quloud forget \(partial.id.short)` and prune again"
                emit(.note(NoteReport(isWarning: true, isNews: false, text: text)))
            }
        }
        let releases = isDry ? Releases() : try await owner.release()
        // Status is to show the space that this has freed.
        if dropsUnfinished == true, releases.released > 0 { _ = try await owner.lookAround() }
        let catalog = owner.context.catalog
        let pending = try await catalog.pendingReleases()
        if !isDry { await warn(ofUnusable: Set(pending.keys).union(owner.context.stores.ids), owner, emit) }
        let labels = Dictionary(try await catalog.nodes().map { ($0.id, $0.label) }, uniquingKeysWith: { $1 })
        var report = PruneReport(
            isDry: isDry, isAlone: owner.context.settings.isAlone ? true : nil, chunks: result.chunks,
            sealedBytes: result.bytes,
            holders: Set(result.byNode.keys).union(pending.keys).sorted().map { [friends = node.friends] node in
                PruneReport.Holder(
                    node: node.description, label: labels[node] ?? "", copies: result.byNode[node]?.copies ?? 0,
                    bytes: result.byNode[node]?.bytes ?? 0, pendingCopies: pending[node]?.copies ?? 0,
                    pendingBytes: pending[node]?.bytes ?? 0,
                    name: owner.context.stores[node]?.store.name ?? friends.name(of: node))
            }, released: releases.released, guardSeconds: owner.context.settings.guardFor.inSeconds,
            seconds: took.inSeconds)
        if let store, isDry { report.room = try await owner.forecastRoom(in: store, OperationEvent.observer(emit)) }
        return report
    }

    /// A destination that is merely away needs no warning.
    private func warn(ofUnusable nodes: Set<NodeID>, _ owner: OwnerService, _ emit: Emit) async {
        let name = await owner.peerNaming()
        for node in nodes.sorted() {
            let record = owner.context.destinations[node]
            guard !record.mayRead, record.state != .away else { continue }
            let cause = record.cause?.message ?? "it does not respond"
            let text = "it keeps pruned data until it works again: \(cause)"
            emit(.note(NoteReport(isWarning: true, subject: name(node), text: text)))
        }
    }
}

package struct PruneReport: Codable, Sendable, Equatable {
    package struct Holder: Codable, Sendable, Equatable {
        package var node: String
        package var label: String
        /// Copies on this holder that are no longer needed.
        package var copies: Int
        package var bytes: Int64
        /// Copies from this and earlier prunes that the holder still has, because it is offline or they are locked.
        package var pendingCopies: Int
        package var pendingBytes: Int64
        package var name: String?
    }
    package var isDry: Bool
    /// True if the node has no peers, and `holders` are its own stores.
    package var isAlone: Bool?
    package var chunks: Int
    /// The encrypted size of the pruned chunks, for one copy.
    package var sealedBytes: Int64
    package var holders: [Holder]
    /// Copies that holders released now, including those from earlier prunes.
    package var released: Int
    /// The deletion lock: how long after a renewal holders refuse to delete a copy.
    package var guardSeconds: Double
    package var seconds: Double
    /// What `--make-room` would do; only in a dry run.
    package var room: RoomForecast?
}
