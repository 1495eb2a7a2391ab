package import QuloudCore
import Synchronization

/// A frame as a node sends it.
package struct LinkCrossing: Sendable {
    package let from: NodeID
    package let to: NodeID
    package let frame: LinkFrame
}

/// What becomes of a frame. Real links lose and change nothing, so anything but `pass` stands for a lying sender.
package enum LinkFate: Sendable {
    case pass
    case drop
    case duplicate
    case replace(LinkFrame)
    /// Later frames overtake it.
    case delay(Duration)
}

package struct SimulatedDial: Sendable, Equatable {
    package let from: NodeID
    package let endpoint: Endpoint
    package let expecting: NodeID?
    /// On the network's `uptime`.
    package let at: Duration
}

/// A network of links in memory. It has no threads, and no task while no frame moves, so it is deterministic under the
/// simulator's scheduler.
///
/// A silent link stays open until one side closes it: there is no TCP timeout that would do a node's work for it.
package final class SimulatedLinks: Sendable {
    /// What a test gives it. These closures may hold links, and releasing a link takes the network's lock.
    private struct Hooks {
        var fate: (@Sendable (LinkCrossing) -> LinkFate)?
        var taps: [@Sendable (LinkCrossing) -> Void] = []
    }

    package static let dialTimeout: Duration = .seconds(10)

    let time: any TimeSource
    private let state = Mutex(SimulatedNetwork())
    private let hooks = Mutex(Hooks())

    package init(time: any TimeSource) { self.time = time }

    /// A node's process on the machine with this address, which is switched on if it was off. The machine keeps its
    /// settings and counters from one carrier to the next.
    package func carrier(for node: NodeID, at address: IPAddress) -> SimulatedCarrier {
        SimulatedCarrier(self, host: change { $0.boot(node, at: address) })
    }

    /// Gives a name its addresses for `resolve`; none removes it.
    package func setAddresses(_ addresses: [IPAddress], for name: String) { change { $0.names[name] = addresses } }

    /// Every dial so far, in order.
    package var dials: [SimulatedDial] { change { $0.dials } }

    // MARK: Faults

    /// Closes the links between two nodes at both ends, and loses what is on its way. They can dial again.
    package func breakLinks(between first: NodeID, and second: NodeID) {
        change { $0.breakLinks(between: first, and: second) }
    }

    /// Until `mend`, frames between two nodes wait, and their dials are silent.
    package func stall(between first: NodeID, and second: NodeID) {
        stall(from: first, to: second)
        stall(from: second, to: first)
    }

    /// The same in one direction. Frames the other way arrive, but do not count as acknowledged. A dial needs both.
    package func stall(from sender: NodeID, to receiver: NodeID) {
        change { _ = $0.stalls.insert(SimulatedNetwork.Direction(from: sender, to: receiver)) }
    }

    /// Ends a stall in both directions. The frames that waited arrive.
    package func mend(between first: NodeID, and second: NodeID) { change { $0.mend(between: first, and: second) } }

    /// Decides the fate of each frame from now on. Called by the sender, outside any lock.
    package func intercept(_ fate: @escaping @Sendable (LinkCrossing) -> LinkFate) {
        let before = hooks.withLock { hooks -> Hooks in
            defer { hooks.fate = fate }
            return hooks
        }
        withExtendedLifetime(before) {}
    }

    /// Shows every frame that is given to an open link, and what is sent instead if it is replaced.
    package func tap(_ watch: @escaping @Sendable (LinkCrossing) -> Void) { hooks.withLock { $0.taps.append(watch) } }

    /// Closes every link and listener, and drops the closures of `intercept` and `tap`. A simulated world calls this
    /// before it ends, so that a link that is released later starts no task.
    package func close() {
        let listeners = change { $0.close() }
        let before = hooks.withLock { hooks -> Hooks in
            defer { hooks = Hooks() }
            return hooks
        }
        withExtendedLifetime((listeners, before)) {}
    }

    // MARK: Running the network

    func cross(_ crossing: LinkCrossing) -> LinkFate {
        let current = hooks.withLock { hooks -> Hooks in hooks }
        for tap in current.taps { tap(crossing) }
        let fate = current.fate?(crossing) ?? .pass
        if case .replace(let frame) = fate {
            for tap in current.taps { tap(LinkCrossing(from: crossing.from, to: crossing.to, frame: frame)) }
        }
        return fate
    }

    /// Changes the network, and then carries out what the change asks for, outside the lock.
    func change<Value: Sendable>(_ edit: (inout SimulatedNetwork) -> Value) -> Value {
        let now = time.uptime
        let (value, effects) = state.withLock { network -> (Value, [SimulatedNetwork.Effect]) in
            network.now = max(network.now, now)
            let value = edit(&network)
            defer { network.effects = [] }
            return (value, network.effects)
        }
        for effect in effects {
            switch effect {
            case .carry(let end): Task { await self.carry(from: end) }
            case .deliver(let end): Task { self.deliver(to: end) }
            case .taken(let sender): sender.fulfil(.success(()))
            case .failed(let sender, let error): sender.fulfil(.failure(error))
            }
        }
        return value
    }

    private func carry(from end: Int) async {
        while let slice = change({ $0.nextSlice(from: end) }) {
            let wait = slice.arrival - time.uptime
            if wait > .zero { try? await time.sleep(for: wait) }
            change { $0.arrive(slice, from: end) }
        }
    }

    private func deliver(to end: Int) {
        while let call = change({ $0.nextCall(at: end) }) {
            switch call {
            case .receive(let handlers, let arrival): handlers.receive(arrival.frame, arrival.took)
            case .closed(let handlers, let reason): handlers.closed(reason)
            }
        }
    }
}
