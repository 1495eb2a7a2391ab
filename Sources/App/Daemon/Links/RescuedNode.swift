import QuloudCore
import QuloudLinks
import QuloudServices

/// A node that was recovered from a friend and has not joined a network since. It can restore, but has no broker.
enum RescuedNode {
    private static let problem = "this machine was recovered directly from a friend and has no broker yet"
    private static let remedy = "run `quloud join`, or `quloud recover --listen` if it replaces the broker host"

    /// It includes the remedy, because notes and the log show no hints.
    static let noBroker = FabricError(.unreachable, "\(problem); \(remedy)")

    static var noFriends: Failure { Failure(.notFound, problem, hint: remedy) }

    static var finding: Finding { Finding(.attention, "broker", problem + ", so it cannot back up", hint: remedy) }

    static func isHere(_ configuration: Configuration) -> Bool {
        let directory = DataDirectory(path: configuration.node.dataDirectory)
        guard configuration.links.enabled, LinkRole.lacksNetwork(configuration, directory) else { return false }
        // The node reports a file that cannot be read when it opens.
        let book = PeerFile(directory).book { _ in }
        return !book.value.rescuers.isEmpty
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

extension QuloudNode {
    /// Whether the node was recovered from a friend and has no broker yet.
    package static func isRescued(_ configuration: Configuration) -> Bool { RescuedNode.isHere(configuration) }
}
