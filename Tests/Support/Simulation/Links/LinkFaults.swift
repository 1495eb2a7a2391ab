import QuloudCore
import QuloudLinks
import QuloudTestKit
import Synchronization

/// What goes wrong on links. Frames set the faults off, so that they hit links in the middle of their work.
final class LinkFaults: Sendable {
    /// Probabilities for each frame.
    struct Odds: Sendable {
        /// Its link breaks or stalls, or its sender changes its address.
        let trouble: Double
        /// Its sender lies.
        let lie: Double
    }

    private enum Request: Sendable { case get, chain }
    /// Two links between the same nodes share their ids here, which only changes the frame that a lie hits.
    private struct Exchange: Hashable {
        let asker: NodeID
        let responder: NodeID
        let id: UInt32
    }
    private struct State {
        var odds: Odds?
        var tasks: [Task<Void, Never>] = []
        var requests: [Exchange: Request] = [:]
        /// The last frames of each node, to any peer.
        var sent: [NodeID: [LinkFrame]] = [:]
    }

    private static let troubles: [LinkFault] = [.broken, .broken, .stalled, .oneWay, .moved]
    private static let lies: [LinkFault] = [
        .dropped, .doubled, .delayed, .wrongBytes, .wrongAddress, .forged, .replayed,
    ]
    private static let rememberedFrames = 8

    private let state = Mutex(State())

    var isActive: Bool { state.withLock { $0.odds != nil } }

    /// Holders that lie in chains do so from now on, whatever the odds.
    func begin(_ odds: Odds) { state.withLock { $0.odds = odds } }

    /// Ends the lies, and mends the stalls.
    func calm() {
        let tasks = state.withLock { state in
            defer { state = State() }
            return state.tasks
        }
        for task in tasks { task.cancel() }
    }

    func fate(of crossing: LinkCrossing, in world: LinkWorld) -> LinkFate {
        guard let odds = state.withLock(\.odds), let message = try? LinkMessage.parse(crossing.frame) else {
            return .pass
        }
        if let trouble = world.draw({ $0.chance(odds.trouble) ? $0.one(of: Self.troubles) : nil }) {
            let task = Task { await Self.cause(trouble, on: crossing, in: world) }
            state.withLock { $0.tasks.append(task) }
        }
        // A peer that denies being a holder is only a peer without a link.
        if case .hello = message { return .pass }
        let request = remember(message, crossing)
        guard let lie = chooseLie(answering: request, by: crossing.from, odds, in: world) else { return .pass }
        Self.note(lie, crossing, in: world)
        return tell(lie, about: crossing, in: world)
    }

    private static func note(_ fault: LinkFault, _ crossing: LinkCrossing, in world: LinkWorld) {
        world.tally.fault(fault.rawValue)
        world.log("fault: \(fault.rawValue), from \(crossing.from.short) to \(crossing.to.short)")
    }

    private static func cause(_ trouble: LinkFault, on crossing: LinkCrossing, in world: LinkWorld) async {
        guard !Task.isCancelled else { return }
        note(trouble, crossing, in: world)
        let (sender, receiver) = (crossing.from, crossing.to)
        switch trouble {
        case .broken: world.network.breakLinks(between: sender, and: receiver)
        case .moved: world.machines.first { $0.node == sender }?.move()
        default:
            world.network.stall(from: sender, to: receiver)
            if trouble == .stalled { world.network.stall(from: receiver, to: sender) }
            // Some end before the link counts as dead.
            let pause = world.draw { draw in draw.seconds(draw.chance(0.5) ? 1...20 : 20...300) }
            try? await world.scheduler.sleep(for: pause)
            world.network.mend(between: sender, and: receiver)
        }
    }

    // MARK: Lies

    /// Returns the request for a chunk that the frame responds to, if it does.
    private func remember(_ message: LinkMessage, _ crossing: LinkCrossing) -> Request? {
        let (sender, receiver, frame) = (crossing.from, crossing.to, crossing.frame)
        let asked = Exchange(asker: sender, responder: receiver, id: frame.id)
        let answered = Exchange(asker: receiver, responder: sender, id: frame.id)
        return state.withLock { state -> Request? in
            let frames = state.sent[sender, default: []] + [frame]
            state.sent[sender] = Array(frames.suffix(Self.rememberedFrames))
            switch message {
            case .get: state.requests[asked] = .get
            case .question(let kind, _): state.requests[asked] = kind == .chain ? Request.chain : nil
            case .answer, .directions: return state.requests.removeValue(forKey: answered)
            default: break
            }
            return nil
        }
    }

    private func chooseLie(
        answering request: Request?, by sender: NodeID, _ odds: Odds, in world: LinkWorld
    ) -> LinkFault? {
        if request == .chain, let lie = world.machines.first(where: { $0.node == sender })?.traits.chainLie {
            return lie
        }
        return world.draw { draw -> LinkFault? in
            guard draw.chance(odds.lie) else { return nil }
            if request == .get, draw.chance(0.5) { return .wrongDirections }
            return draw.one(of: Self.lies)
        }
    }

    private func tell(_ lie: LinkFault, about crossing: LinkCrossing, in world: LinkWorld) -> LinkFate {
        let frame = crossing.frame
        if [.wrongBytes, .chainCorrupted, .forged].contains(lie) { world.scheduler.limits.expectDamage() }
        let earlier = state.withLock { $0.sent[crossing.from, default: []] }
        let (members, endpoints) = (world.members.sorted(), world.machines.map(\.endpoint))
        return world.draw { draw -> LinkFate in
            switch lie {
            case .doubled: return .duplicate
            case .delayed: return .delay(draw.milliseconds(1...20_000))
            case .wrongBytes, .chainCorrupted:
                var body = frame.body.isEmpty ? [0] : frame.body
                let index = draw.index(body.count)
                body[index] ^= UInt8(1 << draw.index(8))
                return .replace(LinkFrame(kind: frame.kind, id: frame.id, body: body))
            case .wrongDirections:
                let holders = Array(members.dropFirst(draw.index(members.count)))
                let wrong: [ChunkDirections] = [.unknown, .relay, .holders(holders)]
                return .replace(LinkMessage.directions(wrong[draw.index(wrong.count)]).frame(id: frame.id))
            case .wrongAddress:
                let addresses = draw.one(of: endpoints).map { [LinkAddress.endpoint($0)] } ?? []
                let hello = LinkHello(incarnation: draw.next(), serves: true, addresses: addresses)
                return .replace(LinkMessage.hello(hello).frame(id: 0))
            case .forged:
                let body = Array(frame.body.prefix(draw.index(2 * frame.body.count + 1)))
                let id = frame.id &+ UInt32(draw.index(2))
                return .replace(LinkFrame(kind: UInt8(draw.int(0...9)), id: id, body: body))
            case .replayed:
                let old = draw.one(of: Array(earlier.dropLast())) ?? frame
                return .replace(LinkFrame(kind: old.kind, id: draw.chance(0.5) ? frame.id : old.id, body: old.body))
            default: return .drop
            }
        }
    }
}
