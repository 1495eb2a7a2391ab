import QuloudCore
import QuloudSharing

/// Hands a step to the role that answers it.
package struct StepRouter: Sendable {
    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    /// A failure of this node's own is logged here, and the peer only learns that there was one.
    package func answer(_ step: some Step, from card: ContactCard, at member: NodeID) async -> StepAnswer {
        do {
            return StepAnswer(try await reply(to: step, from: card, at: member))
        } catch let error as RoomError {
            return .refused(error)
        } catch {
            if !Task.isCancelled {
                me.warn("could not answer \(me.name(of: member)): \(Failure(explaining: error).message)")
            }
            let name: RoomError.Name =
                if case .decrypt? = step as? RoomStep { .tallierAway } else if step is RoomStep { .hostAway } else {
                    .evaluatorAway
                }
            return .refused(RoomError(name, .local, "it cannot do this now; its daemon log says why"))
        }
    }

    func reply(to step: some Step, from card: ContactCard, at member: NodeID) async throws -> any WireValue {
        if let step = step as? TableStep { return try await Evaluator(me).reply(to: step, from: member) }
        let desk = HostDesk(me, for: card, at: member)
        switch step as? RoomStep {
        case nil: throw WireError.unknownFormat
        case .list: return try await desk.list()
        case .state(let room): return try await desk.view(of: room)
        case .tallyKey(let key): return try await desk.take(key)
        case .pin(let room, let step): return try await desk.challenge(in: room, step)
        case .join(let room, let enrolment, let pin): return try await desk.take(enrolment, in: room, pin: pin)
        case .match(let room, let match): return try await desk.take(match, in: room)
        case .ballot(let room, let ballot): return try await desk.take(ballot, in: room)
        case .transcript(let room, let start): return try await desk.transcript(of: room, from: start)
        case .decrypt(let closing, let host): return try await Tallier(me).decrypt(closing, host)
        }
    }
}
