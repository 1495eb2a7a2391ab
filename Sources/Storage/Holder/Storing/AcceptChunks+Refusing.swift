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
}
