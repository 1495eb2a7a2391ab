import QuloudCore

/// Holds a fresh listing of a store against the node's index of it. A recovery finds only the packs that are listed.
struct PackCensus: Sendable {
    private(set) var listed: Set<PackID> = []
    /// Packs that the index had before and after the listing, and that the store did not list.
    private(set) var unlisted: [PackID] = []

    /// As when an index is rebuilt, so that paging goes wrong in the same way.
    private static let stretch = 16_384

    init(of blobs: any BlobStore, knownTo index: any ChunkIndex) async throws {
        var known: [PackID] = []
        while case let page = try await index.packs(.after(known.last), limit: Self.stretch), !page.isEmpty {
            known += page.map(\.pack)
        }
        var position: PackID?
        repeat {
            try Task.checkCancellation()
            let names = try await blobs.packs(after: position, limit: Self.stretch)
            let before = listed.count
            listed.formUnion(names)
            position = names.count == Self.stretch && listed.count > before ? names.last : nil
        } while position != nil
        for page in known.filter({ !listed.contains($0) }).pages(of: 256) {
            unlisted += try await index.packs(.named(page), limit: page.count).map(\.pack)
        }
    }

    /// Names are random, so neighbours in their order are a fair sample.
    func sample(of count: Int, draw: Double) -> [PackID] {
        let names = listed.sorted()
        let start = Int(draw * Double(max(0, names.count - count)))
        return Array(names[start...].prefix(count))
    }
}
