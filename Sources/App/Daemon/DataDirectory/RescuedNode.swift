import QuloudConfiguration
import QuloudCore
import QuloudLinks
import QuloudServices

/// A node that was recovered from a friend and has not joined a network since. It can restore, but has no broker.
enum RescuedNode {
    private static let problem = "this machine was recovered directly from a holder and has no broker yet"
    private static let remedy = "run `quloud join`, or `quloud recover --listen` if it replaces the broker host"

    /// It includes the remedy, because notes and the log show no hints.
    static let noBroker = FabricError(.unreachable, "\(problem); \(remedy)")

    static var noFriends: Failure { Failure(.notFound, problem, hint: remedy) }

    static var finding: Finding { Finding(.attention, "broker", problem + ", so it cannot back up", hint: remedy) }

    static func isHere(_ configuration: Configuration, for purpose: NodeEnvironment.Purpose? = nil) -> Bool {
        guard configuration.links.enabled, lacksNetwork(configuration) else { return false }
        return purpose == .recovery(isRescue: true)
            || !PeerBook(in: configuration.directory.state).value.rescuers.isEmpty
    }

    /// Whether only rescuers can be reached, given that there are any.
    static func lacksNetwork(_ configuration: Configuration) -> Bool {
        let hasOwnBroker = configuration.fabric.broker == .embedded
        return hasOwnBroker && !configuration.runsSharedBroker && !configuration.directory.hasJoined
    }

    /// A history that awaits members cannot hear them without a broker, so joining comes before giving them up.
    static func explaining(_ failure: Failure, on configuration: Configuration) -> Failure {
        guard failure.kind == .history, isHere(configuration) else { return failure }
        return Failure(.fabricUnreachable, [problem] + failure.messages, hint: remedy)
    }

    /// Replaces the usual hint for an unreachable broker where `noBroker` is the cause.
    static func explaining(_ failure: Failure) -> Failure {
        guard failure.kind == .fabricUnreachable, failure.message.firstRange(of: noBroker.description) != nil
        else { return failure }
        let ending = "; " + remedy
        let messages: [String] = failure.messages.map { $0.hasSuffix(ending) ? String($0.dropLast(ending.count)) : $0 }
        return Failure(failure.kind, messages, hint: remedy)
    }
}
