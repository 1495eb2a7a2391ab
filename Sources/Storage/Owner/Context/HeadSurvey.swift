import QuloudCore
import QuloudCrypto
import QuloudRuntime
import Synchronization

/// Finds out which heads of this owner nodes keep. Everybody is asked; those that are expected and stay silent are asked
/// by name, which tells whether they are there at all: who is slow is waited for, who is not there is not.
package final class HeadSurvey: Sendable {
    /// A head of this owner, with those that say that they keep it.
    package struct Found: Sendable {
        package let head: CatalogHead
        let record: HeadRecord
        var nodes: Set<NodeID>
    }
    private struct State {
        var heard: Set<NodeID> = []
        /// Asked by name, and silent as long as anybody is waited for.
        var silent: Set<NodeID> = []
        var found: [HeadMark: Found] = [:]
        var earlier: [HeadMark: Found] = [:]
        /// Each node's own answer; nil if it has no head.
        var kept: [NodeID: CatalogHead?] = [:]
    }

    private let context: OwnerContext
    private let state = Mutex(State())
    /// How long nodes that were not expected have for their answers at least, once the others have given theirs.
    private static let leastWait: Duration = .milliseconds(100)

    /// Nodes are to tell of heads, too, that others took the place of.
    private let wantsEarlier: Bool
    private let key: HeadKey

    /// - Parameter key: of other heads than those that the context's keys sign.
    package init(_ context: OwnerContext, of key: HeadKey? = nil, wantsEarlier: Bool = false) {
        self.context = context
        self.key = key ?? context.keys.headKey
        self.wantsEarlier = wantsEarlier
    }

    /// What nodes answered until now, newest first.
    package var found: [Found] {
        state.withLock { $0.found.values.sorted { Self.rank($0) > Self.rank($1) } }
    }
    var kept: [NodeID: CatalogHead?] { state.withLock(\.kept) }
    /// Those that said that they keep none.
    var headless: Set<NodeID> { Set(kept.filter { $0.value == nil }.keys) }
    /// Heads that nodes kept once, newest first.
    package var earlier: [Found] {
        state.withLock { state in
            state.earlier.filter { state.found[$0.key] == nil }.values.sorted { Self.rank($0) > Self.rank($1) }
        }
    }

    /// Why finding no head does not mean that there is none; nil when holders answered, all of `expected` among them.
    package func silence(of expected: Set<NodeID>) -> HoldersSilent? {
        let silent = missing(of: expected)
        guard !silent.isEmpty || state.withLock({ $0.heard.isEmpty }) else { return nil }
        return HoldersSilent(present: silent, clock: context.clock.difference)
    }

    static func rank(_ found: Found) -> (UInt64, Timestamp, Bytes32) {
        (found.head.sequence, found.head.issued, found.record.mark.hash)
    }

    /// Asks everybody, and waits for `expected`; for others as long as `others` says, or in step with how fast those expected
    /// were.
    package func askAll(expecting expected: Set<NodeID>, others: Duration) async throws {
        let placement = context.settings.placement
        let (isOver, areHere) = (Promise<Void>(), Promise<Void>())
        let start = context.time.uptime
        let listening = Task {
            do {
                try await listen(within: placement.headPatience) { [self] in
                    if missing(of: expected).isEmpty, !expected.isEmpty { areHere.fulfil(.success(())) }
                }
                isOver.fulfil(.success(()))
                areHere.fulfil(.success(()))
            } catch {
                isOver.fulfil(.failure(error))
                areHere.fulfil(.failure(error))
            }
        }
        defer { listening.cancel() }
        try await areHere.wait(atMost: expected.isEmpty ? others : placement.discovery, context.time)
        try await ask(missing(of: expected))
        let took = context.time.uptime - start
        let rest = expected.isEmpty ? others - took : max(Self.leastWait, min(took * 3, others - took))
        if rest > .zero { try await isOver.wait(atMost: rest, context.time) }
    }

    /// Asks the own stores that are attached.
    /// - Parameter withSources: also those that are only read, and so may have any age.
    func askStores(withSources: Bool = false) async throws {
        try await ask(Set(context.stores.attached.filter { withSources || $0.store.role != nil }.map(\.id)))
    }

    /// Asks nodes by name, and waits for those that are there. Who was silent once is not asked again.
    func ask(_ nodes: Set<NodeID>) async throws {
        let nodes = state.withLock { nodes.subtracting($0.heard).subtracting($0.silent) }
        try await withThrowingTaskGroup(of: Void.self) { group in
            for node in nodes.sorted() { group.addTask { [self] in try await ask(node) } }
            try await group.waitForAll()
        }
    }

    func missing(of expected: Set<NodeID>) -> Set<NodeID> {
        state.withLock { expected.subtracting($0.heard) }
    }

    private func ask(_ node: NodeID) async throws {
        do {
            let held = try await context.askWhileConnected(node) { (timeout) throws(FabricError) in
                try await context.peers(readingFrom: node).ask(node, .keep, timeout: timeout, request: request) {
                    try? HeadHeld.verified(Array($0), from: node, request: $1)
                }
            }
            _ = note(held)
        } catch {
            try Task.checkCancellation()
            if error.kind == .unreachable, !context.client.bypassesBroker { throw error }
            if error.kind == .timeout { state.withLock { _ = $0.silent.insert(node) } }
        }
    }

    private func listen(within patience: Duration, _ each: @escaping @Sendable () -> Void) async throws(FabricError) {
        let peers = context.peers(readingFrom: nil)
        try await peers.askAll(.head, patience: patience, request: request) { [self] answer, request -> Void? in
            guard let held = try? HeadHeld.verified(answer, from: nil, request: request) else { return nil }
            // Node ids are free: only what brings a head that is new uses up an answer.
            let isNews = note(held)
            each()
            return isNews ? () : nil
        }
    }

    @Sendable private func request(_ head: RequestContext) -> [UInt8] {
        OpenRequest(.headGet, context: head, body: key.value.bytes + (wantsEarlier ? [1] : [])).encoded
    }

    /// True when it brings a head that was not known.
    private func note(_ held: HeadHeld) -> Bool {
        let (current, earlier) = (own(held.head), held.earlier.compactMap(own))
        return state.withLock { state in
            guard state.heard.insert(held.node).inserted else { return false }
            state.kept[held.node] = .some(current?.head)
            var isNews = false
            for found in earlier where state.earlier[found.record.mark] == nil {
                state.earlier[found.record.mark] = found
                isNews = true
            }
            guard let current else { return isNews }
            isNews = isNews || state.found[current.record.mark] == nil
            state.found[current.record.mark, default: current].nodes.insert(held.node)
            return isNews
        }
    }

    /// A head that this owner signed.
    private func own(_ bytes: [UInt8]) -> Found? {
        guard let head = try? CatalogHead.verified(bytes), head.key == key else { return nil }
        return Found(head: head, record: HeadRecord(sequence: head.sequence, bytes: bytes), nodes: [])
    }
}
