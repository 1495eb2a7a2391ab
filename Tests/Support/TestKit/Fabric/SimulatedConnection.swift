package import QuloudCore
import Synchronization

/// One party's connection to a `SimulatedFabric`. It can be cut without the others noticing.
package final class SimulatedConnection: Sendable {
    let fabric: SimulatedFabric
    let party: NodeID?
    /// Who signs what it sends.
    package let member: NodeID
    let line: SimulatedLine?
    /// What bounds the sealed chunks that are on their way to the broker, as in the real adapter.
    let gate: PacedGate?
    private let state = Mutex((isCut: false, cuts: 0))

    init(_ fabric: SimulatedFabric, party: NodeID? = nil, line: SimulatedLine? = nil) {
        self.fabric = fabric
        self.party = party
        member = party ?? fabric.state.withLock { .numbered(.max - $0.number()) }
        self.line = line
        gate = line.map { [time = fabric.time] _ in
            PacedGate(Limits.sealedChunkSizeMax...(8 << 20)) { time.uptime }
        }
    }

    /// From now on nothing comes through, as if this party's network were down; false mends it. What is on its way is lost.
    package func setCut(_ cut: Bool) {
        state.withLock { state in
            state.isCut = cut
            if cut { state.cuts += 1 }
        }
        if cut { line?.clear() }
        fabric.bell.ring()
        fabric.notifyWatchers()
    }

    /// Reports each time that the broker goes out of reach or comes back, and at once if it is out of reach now.
    package func watch(_ changed: @escaping @Sendable (_ isAway: Bool) -> Void) {
        let wasUp = Latest(true)
        let look: @Sendable () -> Void = { [weak self] in
            guard let isUp = self?.isUp, isUp != wasUp.value else { return }
            wasUp.set(isUp)
            changed(!isUp)
        }
        fabric.state.withLock { $0.watchers.append(look) }
        look()
    }

    var isUp: Bool { !state.withLock(\.isCut) && fabric.state.withLock { $0.reachable && !$0.closed } }

    /// Rises with whatever makes what is on its way get lost.
    var interruptions: Int { state.withLock(\.cuts) + fabric.state.withLock(\.outages) }

    func requireUp(_ operation: String) throws(FabricError) {
        guard !Task.isCancelled else { throw FabricError(.failed, "\(operation): cancelled") }
        guard isUp else { throw FabricError(.unreachable, "\(operation): the broker cannot be reached") }
    }

    /// A broker that hangs is noticed after some time: one that carries nothing is gone then, one that stores nothing is there.
    /// - Parameter stores: the broker's store is needed for it.
    func requireWork(_ operation: String, stores: Bool = true) async throws(FabricError) {
        guard let hang = fabric.state.withLock(\.hang), hang == .everything || stores else { return }
        do { try await fabric.time.sleep(for: .seconds(20)) } catch {
            throw FabricError(.failed, "\(operation): cancelled")
        }
        throw FabricError(hang == .store ? .unable : .unreachable, "\(operation): the broker does not answer")
    }

    /// Tries until there is a result, `wait` is over (`nil`), the task is cancelled or the connection is gone.
    func poll<Value>(
        _ operation: String, for wait: Duration,
        _ attempt: (inout SimulatedFabric.State, _ now: Duration) -> (value: Value?, retryAt: Duration?)
    ) async throws(FabricError) -> Value? {
        let end = fabric.time.uptime + wait
        while true {
            let seen = fabric.bell.rings
            try requireUp(operation)
            let now = fabric.time.uptime
            let (value, retryAt) = fabric.state.withLock { attempt(&$0, now) }
            if let value { return value }
            guard now < end else { return nil }
            let next = min(end, max(retryAt ?? end, now + .milliseconds(1)))
            await fabric.bell.wait(after: seen, atMost: next - now, by: fabric.time)
        }
    }

    func enqueue(
        _ crossing: Crossing, into queue: SimulatedFabric.QueueName, _ operation: String
    ) throws(FabricError) {
        let arrival = fabric.cross(crossing)
        fabric.change { state in
            for _ in 0..<arrival.copies {
                let message = SimulatedFabric.Message(
                    id: state.number(), payload: arrival.bytes, sender: member,
                    notBefore: fabric.time.uptime + arrival.delay)
                state.queues[queue, default: []].append(message)
            }
        }
        guard arrival.isConfirmed else { throw FabricError(.unable, "\(operation): not confirmed") }
    }

    func take(
        _ operation: String, from queue: SimulatedFabric.QueueName, limit: Int, wait: Duration
    ) async throws(FabricError) -> [Delivery] {
        try await requireWork(operation)
        try await goUp(SimulatedLine.wordBytes, operation)
        let taken = try await poll(operation, for: wait) { state, now -> (value: [Delivery]?, retryAt: Duration?) in
            guard var messages = state.queues[queue], limit > 0 else { return (nil, nil) }
            var deliveries: [Delivery] = []
            for index in messages.indices where messages[index].notBefore <= now && deliveries.count < limit {
                messages[index].attempt += 1
                messages[index].notBefore = now + state.rules.redeliverAfter
                let message = messages[index]
                deliveries.append(
                    Delivery(
                        payload: message.payload, attempt: message.attempt, sender: message.sender,
                        token: String(message.id)))
            }
            state.queues[queue] = messages
            guard deliveries.isEmpty else { return (deliveries, nil) }
            return (nil, messages.map(\.notBefore).min())
        }
        try await comeDown(taken?.reduce(SimulatedLine.wordBytes) { $0 + $1.payload.count } ?? 0, operation)
        return taken ?? []
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        let operation = "settle \(deliveries.count) deliveries"
        try requireUp(operation)
        try await requireWork(operation)
        try await goUp(deliveries.count * SimulatedLine.wordBytes, operation)
        let settled = Set(deliveries.map(\.token))
        let now = fabric.time.uptime
        fabric.change { state in
            for (name, messages) in state.queues {
                guard messages.contains(where: { settled.contains(String($0.id)) }) else { continue }
                switch settlement {
                case .done:
                    let left = messages.filter { !settled.contains(String($0.id)) }
                    state.queues[name] = left.isEmpty ? nil : left
                case .later(let delay): state.hold(settled, in: name, until: now + delay)
                case .working: state.hold(settled, in: name, until: now + state.rules.redeliverAfter)
                }
            }
        }
        if settlement == .done { try await hearBack(operation) }
    }
}

extension SimulatedFabric.State {
    fileprivate mutating func hold(_ tokens: Set<String>, in name: SimulatedFabric.QueueName, until moment: Duration) {
        guard var messages = queues[name] else { return }
        for index in messages.indices where tokens.contains(String(messages[index].id)) {
            messages[index].notBefore = moment
        }
        queues[name] = messages
    }
}
