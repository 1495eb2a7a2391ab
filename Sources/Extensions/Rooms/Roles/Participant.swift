import QuloudCore
import QuloudCrypto
import QuloudSharing
import Synchronization

/// One node with its owner, as every role in rooms and tables needs it.
package struct Participant: Sendable {
    /// What a process remembers between steps. A restart may lose all of it.
    package final class Memory: Sendable {
        let rooms = RoomBook.Cache()
        /// The running rooms that other members listed when they last answered.
        let listed = Mutex<[NodeID: [SeenRoom]]>([:])
        let connections = Connections()
        let challenges = Sessions<PINHost.Session>()
        let queries = Sessions<Evaluator.Query>()
        let profiles = AsyncLock()
        let keys = AsyncLock()
        let tables = AsyncLock()
        let creations = AsyncLock()

        package init() {}
    }

    /// How long a peer may go on saying that it is still working.
    private static let patience: Duration = .seconds(1800)
    private static let askedAtOnce = 32

    package let node: NodeKeys
    package let keys: ContactKeys
    package let card: ContactCard
    /// Derived from the owner's root, for the keys of talliers.
    let secret: SecretBytes
    let time: any TimeSource
    let store: any RoomStore
    let line: any RoomLine
    let files: any TableFiles
    let bfv: BFV
    let memory: Memory
    /// The names or ids of the members whose tables this node evaluates.
    package var evaluatesFor: [String] = []
    package var warn: @Sendable (String) -> Void = { _ in }

    package init(
        _ node: NodeKeys, _ keys: ContactKeys, named name: String, secret: SecretBytes, time: any TimeSource,
        store: any RoomStore, line: any RoomLine, files: any TableFiles, engine: any BFVEngine, memory: Memory
    ) {
        (self.node, self.keys, card, self.secret, self.time) = (node, keys, keys.card(of: name).card, secret, time)
        (self.store, self.line, self.files, bfv, self.memory) = (store, line, files, BFV(engine), memory)
    }

    package var book: RoomBook { RoomBook(store: store, cache: memory.rooms, warn: warn) }

    func name(of other: NodeID) -> String { line.name(of: other) ?? (other == node.id ? card.name : other.short) }

    /// The node's reply; nil if it does not answer. Its refusal is thrown.
    /// - Parameter isBrief: for a step that needs no work, and that a slow member must not hold up.
    package func ask<Reply: WireValue>(
        _ other: NodeID, _ step: some Step, as role: RoomError.Party, isBrief: Bool = false
    ) async throws -> Reply? {
        if other == node.id {
            return try Reply(encoded: await StepRouter(self).reply(to: step, from: card, at: other).encoded)
        }
        let end = time.uptime + (isBrief ? .seconds(20) : Self.patience)
        while time.uptime < end {
            switch try await line.send(step, to: other, timeout: .seconds(isBrief ? 10 : 45)) {
            case nil: return nil
            case .pending: try await time.sleep(for: .milliseconds(100))
            case .refused(let error): throw error.reported(by: name(of: other), as: role)
            case .reply(let reply):
                guard let value = try? Reply(encoded: reply.bytes) else {
                    throw RoomError(.signatureInvalid, role, "the answer of \(name(of: other)) cannot be read")
                }
                return value
            }
        }
        return nil
    }

    /// Runs `work` for many nodes at once. One node's refusal does not stop the others.
    func each<Value: Sendable>(
        _ nodes: some Sequence<NodeID>, _ work: @escaping @Sendable (NodeID) async throws -> Value
    )
        async throws -> [(node: NodeID, result: Result<Value, RoomError>)]
    {
        let gate = ByteGate(capacity: Self.askedAtOnce)
        return try await withThrowingTaskGroup(of: (node: NodeID, result: Result<Value, RoomError>).self) { group in
            for node in nodes {
                group.addTask {
                    try await gate.enter(1)
                    defer { gate.leave(1) }
                    do {
                        return (node, .success(try await work(node)))
                    } catch let error as RoomError {
                        return (node, .failure(error))
                    }
                }
            }
            return try await group.reduce(into: []) { $0.append($1) }.sorted { $0.node < $1.node }
        }
    }

    /// For what is durable on this machine already, and goes on without the holders.
    /// - Returns: whether holders have the log.
    @discardableResult
    func tryUpload(_ log: String) async throws -> Bool {
        do {
            try await store.upload(log)
            return true
        } catch {
            try Task.checkCancellation()
            warn("log \(log) is only on this machine for now: \(Failure(explaining: error).message)")
            return false
        }
    }
}
