import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudSharing

/// Asks other nodes for steps of jobs, in the name of one contact card.
package protocol JobLine: Sendable {
    var keys: ContactKeys { get }
    var card: ContactCard { get }
    var time: any TimeSource { get }
    var entropy: any Entropy { get }
    /// nil if the node does not answer.
    func ask(_ node: NodeID, _ step: JobStep) async throws -> JobAnswer?
}

extension JobLine {
    /// Asks all at once. When the answers are enough, the others have only a moment more.
    func ask(
        _ nodes: [NodeID], _ step: JobStep,
        until isEnough: @escaping @Sendable ([NodeID: JobAnswer]) -> Bool = { _ in false }
    ) async throws -> [NodeID: JobAnswer] {
        let answers = Latest<[NodeID: JobAnswer]>([:])
        try await QuestionRound.run(nodes, grace: .milliseconds(250), time: time) { node in
            let answer: JobAnswer? = try await self.ask(node, step)
            answers.update { $0[node] = answer }
            return answer != nil && isEnough(answers.value)
        }
        return answers.value
    }
}

/// The line of an owner's node.
struct FabricLine: JobLine {
    private let context: OwnerContext
    let card: ContactCard
    /// Some node could not be asked, so its silence is not its fault.
    let hasMissedBroker = Latest(false)

    init(_ context: OwnerContext, as name: String) {
        (self.context, card) = (context.with(context.policy.overLinks), context.keys.contact.card(of: name).card)
    }

    var keys: ContactKeys { context.keys.contact }
    var time: any TimeSource { context.time }
    var entropy: any Entropy { context.entropy }

    func ask(_ node: NodeID, _ step: JobStep) async throws -> JobAnswer? {
        let timeout: Duration =
            switch step {
            // A TPM may take a minute for an RSA key, and the first digest of the runtime reads all of it.
            case .describe, .activate: .seconds(180)
            default: context.settings.placement.headPatience
            }
        do {
            return try await context.peers.answer(from: node, .job, timeout: timeout) {
                let request = JobRequest(step, from: card, $0).signed(by: context.keys.contact)
                return SentRequest.checked(request, by: JobRequest.verified)
            } accept: {
                try? JobAnswer.verified(Array($0), from: node, request: $1)
            }
        } catch let error as FabricError where error.kind == .unreachable {
            // The broker is away, and this node has no link. Others may have one.
            hasMissedBroker.update { $0 = true }
            return nil
        }
    }
}
