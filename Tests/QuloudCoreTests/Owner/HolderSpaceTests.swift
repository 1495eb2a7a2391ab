import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudOwner

struct HolderSpaceTests {
    @Test(arguments: [(askedAt: 1, isFull: true), (askedAt: 3, isFull: false)], [true, false])
    func onlyANewerAnswerOverridesARefusal(row: (askedAt: Int, isFull: Bool), wasKnown: Bool) {
        let node = NodeID.numbered(1)
        let roomy = Announcement(
            node: node, time: Timestamp(milliseconds: 0), agreementKey: AgreementKey(Bytes32()), version: "", label: "",
            capacityBytes: 1 << 40, freeBytes: 1 << 40, uptime: .zero, notice: nil)
        let space = HolderSpace()
        if wasKnown { space.note([roomy], askedAt: .zero) }
        space.noteRefusal(by: node, at: .seconds(2))
        space.note([roomy], askedAt: .seconds(row.askedAt))
        #expect(space.holders[node]?.isFull == row.isFull)
    }
}
