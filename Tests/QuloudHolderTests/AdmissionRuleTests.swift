import QuloudCore
import QuloudHolder
import Testing

@Suite struct AdmissionRuleTests {
    /// A chunk of this size needs 8,192 bytes.
    private static let size = 4096
    private static let tight = StoreSpace(capacityLeft: 9000, diskFree: 1 << 30, reserve: 0)

    private func decide(
        _ source: AdmissionRule.Source, size: Int = size, _ edit: (inout AdmissionRule.Facts) -> Void
    ) -> AdmissionRule.Decision {
        var facts = AdmissionRule.Facts(space: StoreSpace(capacityLeft: 1 << 30, diskFree: 1 << 30, reserve: 1 << 20))
        edit(&facts)
        return AdmissionRule.decide(size: size, from: source, facts)
    }

    @Test(arguments: AdmissionRule.Source.allCases) func theStoreBindsEverySource(_ source: AdmissionRule.Source) {
        #expect(decide(source) { _ in } == .admit)
        #expect(decide(source) { $0.isLeaving = true } == .refuse(.leaving))
        #expect(decide(source) { $0.space = nil } == .refuse(.storeFault))
        #expect(decide(source) { $0.space?.capacityLeft = 8192 } == .admit)
        #expect(decide(source) { $0.space?.capacityLeft = 8191 } == .refuse(.full(.capacity)))
        #expect(decide(source) { $0.space?.diskFree = 8192 + 1 << 20 } == .admit)
        #expect(decide(source) { $0.space?.diskFree = 8191 + 1 << 20 } == .refuse(.full(.reserve)))
        #expect(decide(source) { $0.space?.diskFree = 8191 } == .refuse(.full(.disk)))
    }

    @Test(arguments: AdmissionRule.Source.allCases) func promisesOnlyDelay(_ source: AdmissionRule.Source) {
        #expect(decide(source) { ($0.space, $0.promised) = (Self.tight, 808) } == .admit)
        #expect(decide(source) { ($0.space, $0.promised) = (Self.tight, 809) } == .wait(.capacity))
    }

    @Test func nobodyFillsMoreThanItsQuota() {
        // An owner's small chunks come a little beyond it: forgetting a snapshot stores a new list first.
        let allowance: Int64 = 8 << 20
        #expect(decide(.owner) { $0.quotaLeft = 8191 - allowance } == .refuse(.full(.quota)))
        #expect(decide(.owner) { $0.quotaLeft = 8192 - allowance } == .admit)
        #expect(decide(.owner, size: Limits.smallChunkSizeMax + 1) { $0.quotaLeft = 0 } == .refuse(.full(.quota)))
        #expect(decide(.delegate) { $0.quotaLeft = 8191 } == .refuse(.full(.quota)))
        #expect(decide(.delegate) { $0.quotaLeft = 8192 } == .admit)
        #expect(decide(.delegate) { ($0.quotaLeft, $0.promisedToMember) = (8192, 1) } == .wait(.quota))
    }

    @Test func aFullDiskIsNotBlamedOnTheQuota() {
        let full = StoreSpace(capacityLeft: 1 << 30, diskFree: 0, reserve: 0)
        #expect(decide(.owner) { ($0.space, $0.quotaLeft) = (full, .min / 2) } == .refuse(.full(.disk)))
    }

    @Test(arguments: [AdmissionRule.Source.owner, .delegate]) func claimsAreLimited(_ source: AdmissionRule.Source) {
        #expect(decide(source) { $0.otherClaims = 15 } == .admit)
        #expect(decide(source) { $0.otherClaims = 16 } == .refuse(.crowded))
        #expect(decide(source) { $0.memberClaims = 1 } == .admit)
        #expect(decide(source) { $0.memberClaims = 2 } == .refuse(.crowded))
    }

    @Test func theLimitsOfAMemberDoNotBindTheOperator() {
        #expect(
            decide(.holderOperator) { ($0.quotaLeft, $0.otherClaims, $0.memberClaims) = (.min / 2, 16, 2) } == .admit)
    }
}
