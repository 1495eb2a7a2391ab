import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudServices

/// `quloud delegate list`.
package struct DelegatesRequest: Operation {
    package static let name = "delegates"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> DelegatesReport {
        try await node.extensions.required(RepairExtension.self).report(of: node.owner())
    }
}

/// `quloud delegate add`: gives a member a repair token, in place of any that it has.
package struct AddDelegateRequest: Operation {
    package static let name = "add-delegate"
    package static let fabricNeed = FabricNeed.always
    package static let spans = Duration.seconds(1)...Limits.repairTokenLifeMax

    /// A member's name, a label, or the beginning of a node id.
    package var member: String
    package var seconds: Int64
    /// Gives the delegate what it needs to rebuild erasure-coded pieces.
    package var rebuildsPieces: Bool?

    package init(_ member: String, for span: Duration, rebuildsPieces: Bool = false) {
        (self.member, seconds, self.rebuildsPieces) = (member, span.components.seconds, rebuildsPieces)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> GivenTokenReport {
        let (owner, repair) = (try node.owner(), try node.extensions.required(RepairExtension.self))
        try owner.requireRight()
        guard Self.spans.contains(.seconds(seconds)) else {
            throw Failure(.usage, "a repair token lasts between 1 second and 400 days", hint: "give a time such as 90d")
        }
        _ = try await owner.lookAround()
        let named = try await node.holders(called: member)
        guard let delegate = named.first, named.count == 1 else {
            throw Failure(
                .usage, "\(member) matches \(named.count) holders", hint: "give a member's name or its node id")
        }
        guard delegate != node.node else {
            throw Failure(
                .usage, "\(member) is this node", hint: "choose a member that stays online while this one is off")
        }
        guard try await !owner.holdersWithoutRepair().contains(delegate) else {
            throw Failure(
                .failed, "\(member) runs an older release, and cannot be a delegate",
                hint: "upgrade it, or choose another member")
        }
        let cut = rebuildsPieces == true ? try await owner.context.catalog.summary().chunksInPieces : 0
        if cut > 0 {
            let text =
                "preparing the pieces of \(Wording.count(cut, "chunk")): the first time, this reads your files, and downloads "
                + "what has changed or is gone"
            emit(.note(NoteReport(isWarning: false, isNews: false, text: text)))
        }
        _ = try await repair.given.give(
            to: delegate, for: .seconds(seconds), rebuildsPieces: rebuildsPieces == true, by: owner)
        if !node.isRunning { try await repair.revocations.retry(for: owner) }
        if node.friends.roster?.host == node.node, await node.hosting?.status(isFresh: false).isCluster != true {
            let text =
                "this machine hosts the broker: while it is off, \(member) can repair only if other hosts keep the "
                + "broker running"
            emit(.note(NoteReport(isWarning: true, isNews: false, text: text)))
        }
        return try await repair.report(on: delegate, of: owner)
    }
}

/// `quloud delegate revoke`. Repeating it asks all holders again.
package struct RevokeDelegateRequest: Operation {
    package static let name = "revoke-delegate"
    package static let fabricNeed = FabricNeed.always

    package var member: String

    package init(_ member: String) { self.member = member }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> GivenTokenReport {
        let (owner, repair) = (try node.owner(), try node.extensions.required(RepairExtension.self))
        try owner.requireRight()
        let tokens = try await owner.context.catalog.repairTokens()
        let delegate = try await owner.party(called: member, among: tokens.map(\.token.terms.delegate))
        try await repair.revocations.revoke(tokens.filter { $0.token.terms.delegate == delegate }, by: owner)
        do { try await owner.writeCustody() } catch {
            try Task.checkCancellation()
            let text = "a recovered machine would not know of this revocation yet: \(owner.explain(error).message)"
            emit(.note(NoteReport(isWarning: true, isNews: false, text: text)))
        }
        return try await repair.report(on: delegate, of: owner)
    }
}

/// `quloud delegate decline`: this node stops working for an owner.
package struct DeclineTokenRequest: Operation {
    package static let name = "decline-repair-token"
    package static let fabricNeed = FabricNeed.never

    package var owner: String

    package init(_ owner: String) { self.owner = owner }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> DelegatesReport {
        let (service, repair) = (try node.owner(), try node.extensions.required(RepairExtension.self))
        let held = try await repair.delegate?.tokens.all() ?? []
        let named = try await service.party(called: owner, among: held.map(\.token.owner))
        for one in held where one.token.owner == named && one.end == nil {
            try await repair.delegate?.tokens.end(one.token.id, as: .declined)
        }
        return try await repair.report(of: service)
    }
}

extension OwnerService {
    /// Finds a node by the name that the list of tokens shows, which also works for one that has left the network.
    fileprivate func party(called name: String, among nodes: [NodeID]) async throws -> NodeID {
        let naming = await peerNaming()
        let named = Set(nodes.filter { naming($0) == name })
        let found = named.isEmpty ? Set(nodes.filter { name.count >= 4 && $0.description.hasPrefix(name) }) : named
        guard let node = found.first else { throw Failure.noRepairToken(name) }
        guard found.count == 1 else {
            throw Failure(
                .usage, "\(name) matches \(found.count) nodes", hint: "give a node id from `quloud delegate --json`")
        }
        return node
    }
}
