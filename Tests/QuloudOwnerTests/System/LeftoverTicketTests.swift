import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Killed backups leave tickets, which a holder may get in one batch with those of the next backup.
    @Suite struct LeftoverTicketTests {
        @Test(arguments: [1, 3], [false, true])
        func theNextRunGetsItsReceipt(killedRuns: Int, haveLeftBytes: Bool) async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                let keys = owner.context.keys
                let sealed = testBytes(5000)
                let chunk = SealedChunk.id(of: sealed)
                let claim = try keys.ownership.keys(of: chunk)
                let mailboxes = try (0...killedRuns).map { MailboxID(try keys.mailbox(number: UInt64($0)).publicKey) }
                let current = mailboxes[killedRuns]
                var requests: [[UInt8]] = []
                for mailbox in mailboxes {
                    let request = try StoreRequest(
                        chunk: chunk, node: holders[0].id, size: sealed.count, slot: 0, lease: .seconds(1000),
                        guardFor: .zero, retrievalKey: keys.own.retrievalKeys(of: chunk).publicPoint,
                        ownershipKey: claim.publicPoint, mailbox: mailbox, excluded: [],
                        issued: world.time.now, expires: world.time.now.advanced(by: .seconds(900)))
                    requests.append(try request.signed(with: claim, entropy: SystemEntropy()))
                    try await owner.connection.open(mailbox)
                    guard haveLeftBytes || mailbox == current else { continue }
                    try await owner.connection.publish(sealed, as: chunk, in: mailbox)
                }
                // An instalment is named after only one of its chunks, so the tickets' names differ.
                let tickets = zip(mailboxes, requests).map { mailbox, request in
                    Ticket(address: .node(holders[0].id), chunk: ChunkID(mailbox.value), request: request)
                }
                try await owner.connection.publish(tickets)
                let receipts = try await owner.connection.receipts(in: current, limit: 8, wait: .seconds(30))
                #expect(receipts.count == 1)
                #expect(try await holders[0].holdings().map(\.chunk) == [chunk])
            }
        }
    }
}
