import QuloudCore
import QuloudOwner
import QuloudTestKit
import Testing

@Suite struct KeptHeadsTests {
    private static func head(_ number: UInt64) -> HeadRecord { HeadRecord(sequence: number, bytes: [UInt8(number)]) }

    /// Head 3 made the change and head 6 is the newest. Head 5 is not at hand.
    @Test(arguments: [(2, false), (3, true), (4, true), (5, false), (6, true), (7, false)] as [(UInt64, Bool)])
    func aHeadCountsIfItIncludesTheChangeAndIsAtHand(number: UInt64, counts: Bool) {
        let (holder, store) = (NodeID.numbered(1), NodeID.numbered(2))
        let (first, recent, newest) = (Self.head(3), [2, 4, 7].map(Self.head), Self.head(6))

        let atHolder = KeptHeads(holders: [holder: number], stores: [:], first: first, recent: recent, newest: newest)
        #expect(atHolder.holders == (counts ? [holder] : []))
        #expect(atHolder.heads == (counts ? [Self.head(number)] : []))

        let atStore = KeptHeads(holders: [:], stores: [store: number], first: first, recent: recent, newest: newest)
        #expect(atStore.stores == (counts ? [store] : []))
        #expect(atStore.heads == atHolder.heads)
    }
}
