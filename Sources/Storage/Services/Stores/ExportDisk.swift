import QuloudCore
import QuloudHolder
import QuloudOwner

/// A holder on a removable disk, run inside the owner's process.
package struct ExportDisk: Sendable {
    let holder: HolderContext
    private let queues: LocalQueues
    private static let pageSize = 256

    /// - Parameter queues: the transport that `holder` was made with.
    package init(_ holder: HolderContext, over queues: LocalQueues) { (self.holder, self.queues) = (holder, queues) }

    /// Runs `work` with a context whose uploads all go to this disk.
    package func filling<Value: Sendable>(
        from owner: OwnerContext, _ work: (OwnerContext) async throws -> Value
    ) async throws -> Value {
        try await owner.note(exportDisk: holder.keys.id)
        var policy = owner.policy
        policy.exportDisk = (holder.keys.id, LocalChannel(to: AnswerQuestions(holder), over: queues))
        return try await work(owner.with(policy))
    }

    /// Stops counting the disk's copies. Returns whether other holders have data of this owner.
    package func leave(_ owner: OwnerContext) async throws(CatalogError) -> Bool {
        try await RollCall(owner).note(missed: [holder.keys.id], owesProof: false)
        return try await !owner.holdingNodes().subtracting([holder.keys.id]).isEmpty
    }

    /// Everything on the disk, including earlier exports.
    package func usage() async throws -> HolderUsage { try await holder.index.usage() }

    /// Counts the chunks that lack replicas and have neither a copy nor a piece on this disk.
    package func missing(from catalog: any OwnerCatalog) async throws(CatalogError) -> Int {
        var count = 0
        for try await chunks in catalog.pagesBelowQuorum(of: Self.pageSize) {
            let page = chunks.map(\.id)
            let pieces = try await catalog.pieces(of: page).mapValues { $0.map(\.id) }
            let replicas = try await catalog.replicas(of: page + pieces.values.joined())
            count += page.count { chunk in
                let known = pieces[chunk, default: [chunk]].flatMap { replicas[$0, default: []] }
                return !known.contains { $0.node == holder.keys.id && $0.state.counts }
            }
        }
        return count
    }
}
