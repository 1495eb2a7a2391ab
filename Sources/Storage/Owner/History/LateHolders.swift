import QuloudCore

/// What the holders know that came online after a recovery had chosen its catalog head.
struct LateHolders: Sendable {
    let connected: Set<NodeID>
    /// Connected, and did not say which head they keep.
    let unanswered: Set<NodeID>
    /// Those that did say it.
    let heard: Set<NodeID>
    let headless: Set<NodeID>
    /// The newest of their heads that the recovered history lacks.
    let unknownHead: HeadMark?

    /// - Parameter asked: the holders whose heads the recovery has compared.
    init(_ context: OwnerContext, members: Set<NodeID>, besides asked: Set<NodeID>) async throws {
        let holding = try await context.holdingNodes().filter { context.destinations[$0].kind.isInNetwork }.subtracting(
            asked)
        let candidates = members.subtracting(asked).union(holding)
        connected = Set(await Greeting(context).ask(candidates.sorted()).keys)
        let survey = HeadSurvey(context)
        // A holder of release 0.2 answers no greeting.
        let expected = connected.union(holding)
        _ = try await context.destinations.awaiting(connected) { try await survey.ask(expected) }
        unanswered = survey.missing(of: connected)
        heard = Set(survey.kept.keys)
        headless = survey.headless
        let history = Set(try await context.catalog.history())
        unknownHead = survey.found.map(\.record.mark).first { !history.contains($0) }
    }
}
