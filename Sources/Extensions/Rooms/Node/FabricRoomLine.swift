import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices
import QuloudSharing

/// Carries steps over links and the broker.
struct FabricRoomLine: RoomLine {
    private let node: NodeServices
    private let context: OwnerContext
    private let card: ContactCard

    init(_ node: NodeServices, _ context: OwnerContext, as name: String) {
        (self.node, self.context, card) = (node, context.withoutWaiting, context.keys.contact.card(of: name).card)
    }

    func members() async throws -> Set<NodeID> { try await node.possibleTrustees().subtracting([node.node]) }

    func name(of other: NodeID) -> String? { node.friends.name(of: other) }

    func send(_ step: some Step, to other: NodeID, timeout: Duration) async throws -> StepAnswer? {
        let (sent, replyKey, kind) = (Captured(), try X25519.KeyPair.generate(), type(of: step).kind)
        do {
            return try await sent.checked { () throws(FabricError) in
                try await context.fabric.ask(other, kind, timeout: timeout) { address in
                    let head = RequestContext.fresh(
                        for: other, returnAddress: address, time: context.clock, entropy: context.entropy)
                    return sent.keep {
                        try StepRequest(step, from: card, replyKey: replyKey.publicKey, head)
                            .sealed(as: kind, to: other, by: context.keys.contact)
                    }
                } accept: {
                    try? StepAnswer(opening: Array($0), with: replyKey, request: sent.hash, from: other)
                }
            }
        } catch let error as FabricError where !error.isOfBroker {
            try Task.checkCancellation()
            return nil
        }
    }
}
