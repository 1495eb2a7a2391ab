import QuloudCore
import QuloudCrypto
import Testing

@testable import QuloudSharing

@Suite struct TransferRuleTests {
    private func person(_ name: String, _ number: UInt8) throws -> (card: ContactCard, entitlement: Entitlement) {
        let card = try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: number, count: 32))).contact.card(
            of: name
        ).card
        let entitlement = Entitlement(
            id: EntitlementID(UInt64(number)), to: name, key: card.signingKey, from: Timestamp(seconds: 1), until: nil,
            delay: .zero, isTransferable: true)
        return (card, entitlement)
    }

    @Test func aTransferToAReaderEndsTheGiversAccess() throws {
        let (mia, ben) = (try person("Mia", 1), try person("Ben", 2))
        var all = [mia.entitlement, ben.entitlement]
        let transfer = TransferRule.transfer(at: 0, to: ben.card, of: "papers", &all)
        #expect(transfer?.facts == [.entitlementEnded(mia.entitlement.id)] && all == [ben.entitlement])
    }

    @Test func aTransferReplacesAnEntitlementToJobs() throws {
        let (mia, ben) = (try person("Mia", 1), try person("Ben", 2))
        var all = [mia.entitlement, ben.entitlement]
        all[1].isJobsOnly = true
        let transfer = TransferRule.transfer(at: 0, to: ben.card, of: "papers", &all)
        #expect(all.map(\.key) == [ben.card.signingKey] && !all[0].isJobsOnly)
        #expect(transfer?.facts == [.entitlementEnded(ben.entitlement.id), .entitled(vault: "papers", all[0])])
    }

    @Test func aTransferToOneselfChangesNothing() throws {
        let mia = try person("Mia", 1)
        var all = [mia.entitlement]
        #expect(TransferRule.transfer(at: 0, to: mia.card, of: "papers", &all) == nil && all == [mia.entitlement])
    }

    @Test func theCustodyLogKeepsTheRestrictionToJobs() throws {
        var entitlement = try person("Mia", 1).entitlement
        entitlement.isJobsOnly = true
        let entry = CustodyEntry(.entitled(vault: "papers", entitlement), at: Timestamp(seconds: 1))
        #expect(try CustodyEntry(encoded: entry.encoded) == entry)
        let later = try? CustodyEntry(encoded: entry.encoded.dropLast() + [2])
        #expect(later == nil || later == entry, "an unknown use gives no key")
    }
}
