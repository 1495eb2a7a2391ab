package import QuloudCore

/// A part of what it knew that a catalog forgets, while the holders keep everything.
package enum CatalogLoss: CaseIterable, Sendable {
    /// Where the chunks are, as after a recovery that overlooked them.
    case replicas
    /// The same, after `heal --accept-losses`.
    case acceptedReplicas
    /// The chunks themselves.
    case chunks
    /// All snapshots, which the newest head still leads to.
    case snapshots

    package func strike(_ chunks: [ChunkID], in catalog: any OwnerCatalog) async throws {
        let held = try await chunks + catalog.pieces(of: chunks).values.joined().map(\.id)
        let copies = try await catalog.replicas(of: held).values.joined().map(\.id)
        switch self {
        case .replicas, .acceptedReplicas: try await catalog.letGo(copies)
        case .chunks: try await catalog.letGo(chunks)
        case .snapshots: return try await Self.forgetSnapshots(in: catalog)
        }
        // Nobody is to be told.
        for node in Set(copies.map(\.node)).sorted() { try await catalog.noteReleased(held, at: node) }
        if self == .acceptedReplicas { try await catalog.accept(losses: chunks) }
    }

    private static func forgetSnapshots(in catalog: any OwnerCatalog) async throws {
        guard let head = try await catalog.head() else { return }
        let keepers = try await catalog.acknowledgedHeads()
        try await catalog.replace(snapshots: [], unlearnt: [], head: head, history: catalog.history(), custody: nil)
        for (node, sequence) in keepers { try await catalog.noteHead(sequence, keptBy: [node], notBy: []) }
    }
}
