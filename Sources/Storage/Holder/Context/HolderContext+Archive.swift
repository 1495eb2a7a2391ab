import QuloudCore

/// A lifecycle rule may move a bucket's objects to a storage class that cannot be read.
extension HolderContext {
    /// Reads a byte of a few packs, and throws if one is archived. Their names are random, so the first are a fair sample.
    package func requireUnarchived() async throws {
        let some = try await index.packs(.after(nil), limit: 4).map(\.pack)
        try await look(at: watch.archivedPacks + some)
    }

    /// Finds out whether the packs that were archived are back, or deleted.
    package func lookAtArchivedPacks() async throws(BlobStoreError) { try await look(at: watch.archivedPacks) }

    /// Why dead blobs still take space, if an archived pack keeps them: its live ones cannot be copied.
    package func archivalOfDeadBlobs() async throws -> String? {
        guard let why = watch.archival else { return nil }
        return try await index.packs(.untidy(after: nil), limit: 1).isEmpty ? nil : why
    }

    /// The watch remembers only some of the archived packs, so the bucket is asked about the others.
    func isArchived(_ pack: PackID) async -> Bool {
        guard watch.archival != nil else { return false }
        if watch.archivedPacks.contains(pack) { return true }
        do throws(BlobStoreError) { _ = try await blobs.size(of: pack) } catch { return error.isArchived }
        return false
    }

    private func look(at packs: [PackID]) async throws(BlobStoreError) {
        for pack in packs {
            do { _ = try await blobs.size(of: pack) } catch {
                if error.isArchived { watch.isArchived(pack, error.description, at: time.now) }
                throw error
            }
            watch.isUnarchived(pack)
        }
    }
}
