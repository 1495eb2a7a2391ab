import QuloudCore

/// Tries what a recovery will need of a store, before any backup relies on it. A recovery has no index: it reads the
/// key file, lists the heads and the packs, and reads the table at the end of each pack.
package struct StoreTrial: Sendable {
    private let medium: any StoreMedium
    private let place: String

    /// - Parameter medium: a new one, which has nothing in memory.
    package init(on medium: any StoreMedium, at site: StoreSite) { (self.medium, place) = (medium, site.place) }

    /// Reads what is there.
    /// - Parameter keyFile: as it was just written; nil for a store that was there before.
    package func read(_ id: NodeID, keyFile: [UInt8]?) async throws {
        guard try await medium.identity() == id else { throw lack("show the store that was made there") }
        if let keyFile, try await medium.read(StoreKeyFile.name) != keyFile { throw lack("return its key file") }
        if let head = try await medium.names(in: "heads").max() { _ = try await medium.read("heads/\(head)") }
        let packs = try await medium.blobs.packs(after: nil, limit: 4)
        var failure: (any Error)?
        // One bad pack is a matter for an audit.
        for pack in packs {
            do { return try await readEnd(of: pack) } catch { failure = error }
        }
        if let failure { throw failure }
    }

    /// Writes a pack and a head, finds them again and removes them. Not for a bucket, which would lock them, and has a
    /// trial of its own. Call it after `read`, and only for a store that no node uses yet.
    package func write(_ entropy: any Entropy) async throws {
        let pack = PackID(entropy.bytes32())
        let content = entropy.bytes(BlobPlace.alignment * 2)
        let batch = medium.blobs.batch(into: pack, isNew: true)
        try await batch.write(content[...], at: 0)
        try await batch.commit()
        let isListed = try await medium.blobs.packs(after: nil, limit: 1000).contains(pack)
        let end = try await medium.blobs.read(content.count, at: BlobPlace(pack, at: Int64(BlobPlace.alignment)))
        try await medium.blobs.remove([pack])
        guard isListed else { throw lack("list a file that was just written") }
        guard end == Array(content[BlobPlace.alignment...]) else { throw lack("return the end of a file") }

        let name = "\(pack).1.1"
        try await medium.write(content, as: "heads/\(name)")
        let isNamed = try await medium.names(in: "heads").contains(name)
        let head = try await medium.read("heads/\(name)")
        try await medium.remove("heads/\(name)")
        guard isNamed, head == content else { throw lack("return a catalog head that was just written") }
    }

    private func readEnd(of pack: PackID) async throws {
        guard let size = try await medium.blobs.size(of: pack), size > 0 else { return }
        guard try await medium.blobs.read(1, at: BlobPlace(pack, at: size - 1))?.count == 1 else {
            throw lack("return the end of a file")
        }
    }

    private func lack(_ ability: String) -> Failure {
        Failure(
            .failed, "\(place) does not \(ability), so a recovery from it would fail",
            hint: "check the disk or the service, or use another one")
    }
}
