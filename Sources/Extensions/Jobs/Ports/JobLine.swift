import QuloudCore
import QuloudOwner
import QuloudRuntime
import Synchronization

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
        let round = Round()
        // A question that nobody answers takes its time to end, so it is not waited for.
        let asking = Task {
            do {
                try await withThrowingTaskGroup(of: (NodeID, JobAnswer?).self) { group in
                    var rest = nodes.dropFirst(Round.width)
                    for node in nodes.prefix(Round.width) { group.addTask { (node, try await ask(node, step)) } }
                    for try await (node, answer) in group {
                        if let next = rest.popFirst() { group.addTask { (next, try await ask(next, step)) } }
                        round.answers.withLock { $0[node] = answer }
                        if answer != nil, isEnough(round.answers.withLock { $0 }) { round.enough.fulfil(.success(())) }
                    }
                }
                round.end(.success(()))
            } catch {
                round.end(.failure(error))
            }
        }
        defer { asking.cancel() }
        try await round.enough.value()
        try await round.all.wait(atMost: Round.grace, time)
        return round.answers.withLock { $0 }
    }
}

private final class Round: Sendable {
    static let width = 64
    static let grace: Duration = .milliseconds(250)

    let answers = Mutex<[NodeID: JobAnswer]>([:])
    let enough = Promise<Void>()
    let all = Promise<Void>()

    func end(_ result: Result<Void, any Error>) {
        all.fulfil(result)
        enough.fulfil(result)
    }
}

/// The line of an owner's node.
struct FabricLine: JobLine {
    private let context: OwnerContext
    let card: ContactCard

    init(_ context: OwnerContext, as name: String) {
        (self.context, card) = (context.withoutWaiting, context.keys.contact.card(of: name).card)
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
        return try await context.peers.answer(from: node, .job, timeout: timeout) {
            JobRequest(step, from: card, $0).signed(by: context.keys.contact)
        } accept: {
            try? JobAnswer.verified(Array($0), from: node, request: $1)
        }
    }
}
