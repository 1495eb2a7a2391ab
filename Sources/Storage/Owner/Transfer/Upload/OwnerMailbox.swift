import QuloudCore
import QuloudCrypto

/// A mailbox of this run: fresh for each, so that mailboxes link no more than one run's chunks.
package struct OwnerMailbox: Sendable {
    package let record: MailboxRecord
    package let keys: SealedBox.KeyPair
    package var id: MailboxID { record.id }

    /// Makes a mailbox, and remembers it in the catalog.
    package static func fresh(_ context: OwnerContext) async throws -> OwnerMailbox {
        let number = context.entropy.uint64()
        let keys = try context.keys.mailbox(number: number)
        let record = MailboxRecord(id: MailboxID(keys.publicKey), number: number, createdAt: context.time.now)
        try await context.catalog.add(record)
        return OwnerMailbox(record: record, keys: keys)
    }
}
