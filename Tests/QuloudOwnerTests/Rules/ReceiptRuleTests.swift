import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

/// A receipt is somebody's, for one run, and for as long as it says.
@Suite struct ReceiptRuleTests {
    private let now = Fixture.now

    private func judge(
        _ addressee: Addressee? = nil, size: Int = 4096, lease: Duration = .seconds(60)
    ) throws -> ReceiptRule.Verdict {
        let node = try Fixture.node()
        let receipt = Receipt(
            chunk: Fixture.chunk, node: node.id, agreementKey: node.agreementKey,
            addressee: try addressee ?? Fixture.addressee(), size: size, slot: 1,
            leaseUntil: now.advanced(by: lease), label: "")
        return ReceiptRule(addressee: try Fixture.addressee(), size: 4096).judge(receipt, now: now)
    }

    @Test func theOwnersReceiptOfThisRunCounts() throws {
        #expect(try judge() == .counts)
    }

    @Test func anothersReceiptIsForeign() throws {
        let (owner, stranger) = (try Fixture.owner(), try Fixture.owner([UInt8](repeating: 1, count: 32)))
        let (R, O) = (try owner.own.retrievalKeys(of: Fixture.chunk), try owner.ownership.keys(of: Fixture.chunk))
        let mailbox = MailboxID(try owner.mailbox(number: 9).publicKey)
        let foreign = [
            // Kept for a stranger, who had the receipt sent here.
            try stranger.addressee(of: Fixture.chunk, in: stranger.own, mailbox: mailbox),
            Addressee(
                retrievalKey: try stranger.own.retrievalKeys(of: Fixture.chunk).publicPoint,
                ownershipKey: O.publicPoint,
                mailbox: mailbox),
            Addressee(
                retrievalKey: R.publicPoint, ownershipKey: try stranger.ownership.keys(of: Fixture.chunk).publicPoint,
                mailbox: mailbox),
            // The same keys the other way round, and those of another chunk.
            Addressee(retrievalKey: O.publicPoint, ownershipKey: R.publicPoint, mailbox: mailbox),
            try owner.addressee(of: Fixture.otherChunk, in: owner.own, mailbox: mailbox),
        ]
        for addressee in foreign { #expect(try judge(addressee) == .foreign) }
    }

    @Test func aReceiptOfAnotherRunIsForeign() throws {
        let owner = try Fixture.owner()
        let earlier = MailboxID(try owner.mailbox(number: 8).publicKey)
        #expect(try judge(owner.addressee(of: Fixture.chunk, in: owner.own, mailbox: earlier)) == .foreign)
    }

    @Test func aReceiptForOtherBytesIsForeign() throws {
        #expect(try judge(size: 4095) == .foreign)
    }

    @Test func aReceiptWhoseLeaseIsOverIsNoPromise() throws {
        #expect(try judge(lease: .milliseconds(1)) == .counts)
        #expect(try judge(lease: .zero) == .ended)
        #expect(try judge(lease: .seconds(-86_400)) == .ended)
    }
}
