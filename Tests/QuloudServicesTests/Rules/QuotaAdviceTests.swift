import QuloudServices
import Testing

@Suite struct QuotaAdviceTests {
    private let megabyte: Int64 = 1_000_000

    @Test func aProposalLeavesRoomForEveryMemberAndAtLeastOneMore() {
        let proposals = (1...3).map { QuotaAdvice.proposal(capacity: 100 << 30, members: $0) }
        #expect(proposals == [50 << 30, 50 << 30, 35_000 * megabyte])
    }

    @Test func onlyThoseWhoUseMostAreAskedToShrink() {
        let used = [40 * megabyte, 2 * megabyte, 19 * megabyte]
        #expect(QuotaAdvice.ceiling(for: used, within: 61 * megabyte) == nil)
        #expect(QuotaAdvice.ceiling(for: used, within: 50 * megabyte) == 29 * megabyte)
        #expect(QuotaAdvice.ceiling(for: used, within: 12 * megabyte) == 5 * megabyte)
        #expect(QuotaAdvice.ceiling(for: used, within: 0) == 0)
    }
}
