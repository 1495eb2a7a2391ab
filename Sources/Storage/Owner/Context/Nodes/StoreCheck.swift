import QuloudCore

/// Asks holders what state their stores are in, and withdraws the credit for copies that may be gone.
struct StoreCheck: Sendable {
    private let context: OwnerContext
    private static let page = 1024

    init(_ context: OwnerContext) { self.context = context }

    /// Returns those of the holders whose stores are unusable, by their last word.
    /// - Parameter audited: holders whose copies were all audited just now, so that a loss is known exactly.
    /// - Parameter asksUnknown: also asks holders that have never been greeted, as during a recovery.
    @discardableResult
    func run(_ nodes: Set<NodeID>, audited: Set<NodeID> = [], asksUnknown: Bool = false) async throws(CatalogError)
        -> Set<NodeID>
    {
        let nodes = nodes.filter { context.kind(of: $0).isJudgedBySilence }
        let known = try await context.profiles()
        let asked = nodes.filter { known[$0]?.has(.storeState) ?? asksUnknown }
        let answers = await Greeting(context).ask(asked.sorted())
        try await record(answers.filter { $0.value.worksWith(.own) }, audited: audited)
        for node in nodes {
            context.destinations.apply(.reportedStore((answers[node] ?? known[node])?.store ?? StoreState()), to: node)
        }
        return nodes.filter { context.destinations[$0].isStoreUnusable }
    }

    /// Every profile is recorded here, so that no report of a loss goes unnoticed.
    func record(_ profiles: [NodeID: NodeProfile], audited: Set<NodeID> = []) async throws(CatalogError) {
        guard !profiles.isEmpty else { return }
        let known = try await context.profiles()
        for (node, profile) in profiles.sorted(by: { $0.key < $1.key }) where !audited.contains(node) {
            guard let loss = profile.store.lossAt, loss != known[node]?.store.lossAt else { continue }
            try await suspect(node) { $0.provenAt <= loss }
        }
        try await context.catalog.note(profiles)
    }

    /// A holder that shows an older head than it acknowledged has gone back in time, as a reverted virtual machine does.
    /// It has lost whatever it received since.
    func suspect(reverted node: NodeID, to head: CatalogHead?) async throws(CatalogError) {
        let since = head?.issued.advanced(by: .zero - Limits.clockSkew) ?? Timestamp(milliseconds: .min)
        try await suspect(node) { $0.since >= since }
        context.destinations.apply(.reverted, to: node)
    }

    /// These copies protect nothing until their holder proves them, which is due at once.
    @discardableResult
    func suspect(_ node: NodeID, _ isMeant: (Replica) -> Bool) async throws(CatalogError) -> Int {
        let now = context.time.now
        var count = 0
        for try await page in context.catalog.replicaPages(on: node, of: Self.page) {
            let changes = page.filter(isMeant).map { ReplicaChange($0, .suspect(at: now, next: now)) }
            count += try await context.catalog.apply(changes).count
        }
        return count
    }
}

extension OwnerContext {
    func profiles() async throws(CatalogError) -> [NodeID: NodeProfile] {
        let own = Dictionary(uniqueKeysWithValues: stores.ids.map { ($0, NodeProfile.own) })
        return try await catalog.summary().byNode.reduce(into: own) { $0[$1.node.id] = $1.profile }
    }
}
