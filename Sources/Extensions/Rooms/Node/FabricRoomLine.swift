import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSharing

/// Carries steps over links and the broker.
struct FabricRoomLine: RoomLine {
    private let node: NodeServices
    private let context: OwnerContext
    private let card: ContactCard
    /// Makes do with the members that this node knows of, instead of asking the network for them.
    var isInBackground = false

    init(_ node: NodeServices, _ context: OwnerContext, as name: String) {
        (self.node, self.context, card) = (
            node, context.with(context.policy.overLinks), context.keys.contact.card(of: name).card
        )
    }

    func members() async throws -> Set<NodeID> {
        guard isInBackground else { return try await node.possibleTrustees().subtracting([node.node]) }
        let listed = Set((node.friends.roster?.names ?? [:]).keys)
        return (listed.isEmpty ? try await context.holdingNodes().filter { !context.isStranger($0) } : listed)
            .subtracting([node.node])
    }

    func name(of other: NodeID) -> String? { node.friends.name(of: other) }

    func send(_ step: some Step, to other: NodeID, timeout: Duration) async throws -> StepAnswer? {
        // A request outlasts its timeout only by waiting for the broker, which could go on for many minutes.
        let outcome = try await context.time.limit(timeout + .seconds(15)) {
            Outcome(answer: try await exchange(step, with: other, timeout: timeout))
        }
        guard let outcome else {
            let peer = name(of: other) ?? other.short
            throw FabricError(.unreachable, "the broker is unreachable, and there is no direct link to \(peer)")
        }
        return outcome.answer
    }

    private struct Outcome: Sendable {
        /// nil if the node is silent.
        let answer: StepAnswer?
    }

    private func exchange(_ step: some Step, with other: NodeID, timeout: Duration) async throws -> StepAnswer? {
        let replyKey = try X25519.KeyPair.generate()
        let kind = type(of: step).kind
        return try await context.peers.answer(from: other, kind, timeout: timeout) {
            try StepRequest(step, from: card, replyKey: replyKey.publicKey, $0)
                .sealed(as: kind, to: other, by: context.keys.contact)
        } accept: {
            try? StepAnswer(opening: Array($0), with: replyKey, request: $1, from: other)
        }
    }
}
