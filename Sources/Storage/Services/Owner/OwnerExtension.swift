import QuloudCore
import QuloudHolder
import QuloudOwner
import QuloudRuntime

/// The part of an extension that the owner role calls.
package protocol OwnerExtension: Sendable {
    static var component: ComponentName { get }
    /// For the kinds of request that `AnswerQuestions` leaves to extensions. Each kind belongs to one extension.
    var requestHandlers: [QuestionKind: RequestHandler] { get }
    /// Returns once peers have a reason to send requests to this node, even if it is no holder.
    func awaitRequests(for owner: OwnerService) async throws

    /// Work that the running node repeats, even while background work is paused.
    func periodicTasks(of owner: OwnerService) -> [PeriodicTask]
    func add(to status: inout OwnerStatus, of owner: OwnerService) async throws
    /// Must not use the network: status asks every few seconds.
    func add(to facts: inout ExtensionFacts, of owner: OwnerService) async throws
    /// Moves the chunks that only this extension refers to into the vault's newest epoch. No prune runs meanwhile.
    func reseal(_ vault: String, of owner: OwnerService) async throws -> ResealResult
    /// The daemon is about to stop, and still has its network. Must return within half a minute.
    func finish(for owner: OwnerService) async
    func handle(_ event: OwnerEvent, of owner: OwnerService) async throws
}

extension OwnerExtension {
    package var requestHandlers: [QuestionKind: RequestHandler] { [:] }
    package func awaitRequests(for owner: OwnerService) async throws { try await Promise<Void>().value() }
    package func periodicTasks(of owner: OwnerService) -> [PeriodicTask] { [] }
    package func add(to status: inout OwnerStatus, of owner: OwnerService) async throws {}
    package func add(to facts: inout ExtensionFacts, of owner: OwnerService) async throws {}
    package func reseal(_ vault: String, of owner: OwnerService) async throws -> ResealResult { ResealResult() }
    package func finish(for owner: OwnerService) async {}
    package func handle(_ event: OwnerEvent, of owner: OwnerService) async throws {}
}

package enum OwnerEvent: Sendable {
    /// The catalog head was offered to all holders again.
    case headPublished
    /// The owner has a new root key. The service still has the old one.
    case rootChanged
    /// A command has backed up, and no daemon runs the periodic tasks that would follow.
    case backedUpWithoutDaemon
    /// `quloud rewrite` has removed the files for whose paths this is true.
    case filesRemoved(@Sendable (SystemPath) -> Bool)
    /// The schedule has drilled the backup sets that were due.
    case setsDrilled(Observer)
}

/// What only extensions know about whether data could be recovered.
package struct ExtensionFacts: Sendable {
    /// Nodes to leave out of the facts, for a forecast.
    package var lost: Set<NodeID> = []
    package var keys: [KeyAccess] = []
    /// Logs with events that only this machine has.
    package var unsentLogs: Set<String> = []
}
