import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner

/// `quloud strangers`: this node's part in an open network.
package struct StrangersRequest: Operation {
    package static let name = "strangers"
    package static let fabricNeed = FabricNeed.never
    package static let isListed = false

    /// Fails unless this is a broker host whose network can be open.
    package var requiresHost: Bool

    package init(requiresHost: Bool = false) { self.requiresHost = requiresHost }

    package static let clusterConflict = Failure(
        .usage, "a network cannot both have a broker cluster and be open to strangers",
        hint: "first run `quloud hub remove NAME...`, or `quloud strangers off`")

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StrangerStatus {
        if requiresHost, try await !node.requiredCluster().list.chosen.isEmpty { throw Self.clusterConflict }
        var status = try await node.strangerStatus()
        guard let hub = node.hub, let list = try await node.roles.strangerDesk()?.list else { return status }
        let address = await hub.invitationAddress
        status.door?.link = try node.openLink(address)?.description
        status.door?.warning = hub.warning(address)
        status.door?.strangers = list.strangers.map {
            StrangerStatus.Stranger(
                node: $0.pass.node.description, holder: list.aliases[$0.pass.node]?.node.description,
                joinedAt: $0.joined.milliseconds, seenAt: $0.seen.milliseconds)
        }
        return status
    }
}

/// `quloud strangers expel`.
package struct ExpelStrangerRequest: Operation {
    package static let name = "expel-stranger"
    package static let fabricNeed = FabricNeed.never

    /// The beginning of either of its ids.
    package var stranger: String
    /// Even if it has the only copies of this node's data.
    package var isForced: Bool

    package init(_ stranger: String, isForced: Bool = false) {
        self.stranger = stranger
        self.isForced = isForced
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StrangerStatus {
        _ = try node.requiredHub()
        guard let desk = try node.roles.strangerDesk() else { throw StrangerRefusal.notOpen }
        let list = await desk.list
        let prefix = stranger.lowercased().trimmingPrefix(Strangers.namePrefix)
        let found = list.strangers.map(\.pass.node).filter { id in
            [id, list.aliases[id]?.node].contains { $0?.description.hasPrefix(prefix) == true }
        }
        guard prefix.count >= 4, found.count == 1 else {
            throw Failure(.notFound, "\(stranger) is not the id of one stranger", hint: "`quloud strangers` lists them")
        }
        let holder = Set([list.aliases[found[0]]?.node].compactMap(\.self))
        let owner = try? node.owner()
        if !isForced { try await owner?.spare(holder, emit: emit) }
        try await desk.expel(found[0])
        if let owner {
            try await owner.propose(expelled: await desk.list.expelled)
            _ = try await owner.giveUp(holder.intersection(owner.holdingStrangers()))
            do { try await owner.saveForRecovery() } catch {
                let text = "a recovery would not know of this expulsion yet: \(Failure(explaining: error).message)"
                emit(.note(NoteReport(isWarning: true, text: text)))
            }
        }
        let text = "to undo this, run `quloud strangers readmit \(Wording.argument(found[0].short))`"
        emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
        return try await StrangersRequest().run(in: node, emit: emit)
    }
}

/// `quloud strangers readmit`.
package struct ReadmitStrangerRequest: Operation {
    package static let name = "readmit-stranger"
    package static let fabricNeed = FabricNeed.never

    /// The beginning of its node id or seat.
    package var stranger: String

    package init(_ stranger: String) { self.stranger = stranger }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StrangerStatus {
        _ = try node.requiredHub()
        guard let desk = try node.roles.strangerDesk() else { throw StrangerRefusal.notOpen }
        let list = await desk.list
        let prefix = stranger.lowercased().trimmingPrefix(Strangers.namePrefix)
        let found = list.expelled.union(list.pardoned).filter { $0.hex.hasPrefix(prefix) }
        guard prefix.count >= 4, found.count == 1, let id = found.first else {
            throw Failure(
                .notFound, "\(stranger) is not the id of one expelled stranger",
                hint: "`quloud status` on its machine shows its id, and `quloud custody` here lists the expulsions")
        }
        try await desk.pardon(id)
        if let owner = try? node.owner() {
            try await owner.propose(expelled: [], pardoned: [id])
            do { try await owner.saveForRecovery() } catch {
                let text = "a recovery would still expel it: \(Failure(explaining: error).message)"
                emit(.note(NoteReport(isWarning: true, text: text)))
            }
        }
        return try await StrangersRequest().run(in: node, emit: emit)
    }
}

/// Before `quloud strangers store off`: copies to friends what only strangers have.
package struct SpareStrangersRequest: Operation {
    package static let name = "spare-strangers"
    package static let fabricNeed = FabricNeed.always

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> StrangerStatus {
        let owner = try node.owner()
        try await owner.spare(owner.holdingStrangers(), emit: emit)
        return try await node.strangerStatus()
    }
}

extension OwnerService {
    fileprivate func spare(_ strangers: Set<NodeID>, emit: @escaping Emit) async throws {
        for stranger in strangers.sorted() where !context.settings.readsOnly {
            guard try await evacuate(stranger, with: strangers, observer: OperationEvent.observer(emit)) > 0 else {
                continue
            }
            throw Failure(
                .partly,
                "some of your data could not be restored without \(StrangerStatus.name(of: stranger)), "
                    + "and no other holder accepted a replica",
                hint:
                    "add a member or an own store first, or add --force; "
                    + "`quloud status --if-lost strangers` lists the files"
            )
        }
    }
}
