import QuloudOwner
import Testing

@testable import QuloudCore

@Suite struct RestoreOutlookTests {
    private func copies(_ stored: Int, online: Int? = nil, offSite: Int? = nil, needed: Int = 1) -> CopyCensus {
        var count = CopyCount()
        (count.needed, count.wanted, count.isInPieces) = (needed, max(stored, 2), needed > 1)
        (count.stored, count.online) = (stored, online ?? stored)
        (count.storedOffSite, count.onlineOffSite) = (offSite ?? stored, offSite ?? count.online)
        return [count: 100]
    }

    private func outlook(_ content: CopyCensus, index: CopyCensus? = nil, elsewhere: Bool = false) -> RestoreOutlook {
        var (facts, settings) = (RestoreOutlook.Facts(), OwnerSettings())
        (facts.content, facts.index, facts.hasOffSiteHolder) = (content, index ?? copies(2), elsewhere)
        settings.quorum = 2
        return RestoreOutlook(facts, wanting: settings)
    }

    @Test func onlyHoldersThatAnswerProtect() {
        #expect(outlook(copies(2)).isProtected && outlook(copies(2)).spareHolders == 1)
        let one = outlook(copies(2, online: 1))
        #expect(!one.isProtected && one.survivesMachineLoss && one.spareHolders == 0 && one.storedSpareHolders == 1)
        let none = outlook(copies(2, online: 0))
        #expect(!none.isRestorable && !none.survivesMachineLoss && none.lostBytes == 0)
        #expect(outlook(copies(1, needed: 2)).lostBytes == 100)
    }

    @Test func aRecoveryNeedsTheIndexToo() {
        let outlook = outlook(copies(3), index: copies(1, online: 0))
        #expect(outlook.isRestorable && !outlook.survivesMachineLoss && !outlook.isProtected)
    }

    @Test func thisSiteCountsOnlyWhileThereIsNoOther() {
        let alone = outlook(copies(2, offSite: 0))
        #expect(alone.isProtected && !alone.survivesSiteLoss && alone.siteOnlyBytes == 100)
        #expect(!outlook(copies(2, offSite: 0), elsewhere: true).isProtected)
        #expect(outlook(copies(2, offSite: 1), elsewhere: true).isProtected)
    }

    @Test func piecesWithNoneToSpareAreTooWeak() {
        let outlook = outlook(copies(3, needed: 3))
        #expect(outlook.isTooWeak && outlook.isRestorable && !outlook.isProtected)
    }
}
