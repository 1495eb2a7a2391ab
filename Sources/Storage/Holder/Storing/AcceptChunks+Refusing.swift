import QuloudCore
import QuloudCrypto

extension AcceptChunks {
    /// Tells owners which chunks found no space, so that they do not wait for receipts. An owner that gets no refusal
    /// times out instead.
    func refuse(_ refused: [(postbox: Postbox, chunk: ChunkID)]) async {
        for (postbox, own) in Dictionary(grouping: refused, by: \.postbox)
        where context.owners.member(postbox.member, has: .storeRefusal) {
            let chunks = own.map(\.chunk).prefix(SpaceRefusal.chunksMax)
            let refusal = SpaceRefusal(node: context.keys.id, chunks: Array(chunks))
            do {
                let signed = refusal.signed(by: context.keys.identity, for: postbox.mailbox)
                try await context.fabric.send(SealedBox.seal(signed, to: postbox.mailbox.value), to: postbox)
            } catch {
                context.note(
                    Note(
                        .receiptsUnsent,
                        "cannot send a space refusal for \(Wording.count(chunks.count, "chunk")) to node "
                            + "\(postbox.member.short): \(error)"))
            }
        }
    }

    /// Deals with a batch that could not be written. Its tickets come again in any case.
    func noteFailure(_ error: any Error, saying text: String, in batch: inout Batch) async {
        guard (error as? BlobStoreError)?.kind == .full, !batch.admitted.isEmpty else {
            return report(error, saying: text, of: batch)
        }
        if await context.emptyTrashEarly() { return }
        // Another program may need a member's disk for a moment. An own store's owner waits for it.
        let patience = context.settings.isOwnStore ? 1 : 3
        let stored = Set(batch.holdings.map(\.key))
        for candidate in batch.admitted
        where candidate.request.node != nil && candidate.delivery.attempt >= patience
            && !stored.contains(candidate.key)
        {
            batch.refused.append((candidate.postbox, candidate.request.chunk))
            context.owners.note(limit: .disk, of: candidate.member)
        }
        if !context.settings.isOwnStore { report(error, saying: text, of: batch) }
    }

    private func report(_ error: any Error, saying text: String, of batch: Batch) {
        if let owner = context.localOwner {
            return owner.storeFailed(error, attempt: batch.admitted.map(\.delivery.attempt).max() ?? .max)
        }
        context.note(Note(.chunksRefused, "\(text): \(error)"))
        // Only a write shows that a disk denies writes. Its owners would otherwise keep sending chunks in vain.
        guard let error = error as? BlobStoreError, error.kind == .failed else { return }
        if error.cause == .refused || error.cause == .readOnly {
            context.watch.gaveUp(error.description)
        }
    }
}
