import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder
@testable import QuloudOwner

@Suite struct HeadRuleTests {
    private func head(_ sequence: UInt64, after previous: UInt8) -> CatalogHead {
        CatalogHead(
            key: .numbered(1), sequence: sequence, previous: hash(previous), issued: Timestamp(milliseconds: 0),
            sealedContent: [])
    }
    private func hash(_ number: UInt8) -> Bytes32 { SHA256.hash([number]) }

    @Test func theFirstIsTaken() {
        #expect(HeadRule.takes(head(7, after: 6), replacing: Bytes32(), kept: nil))
    }

    @Test func oneBehindTheKeptIsTaken() {
        let kept = (head(6, after: 5), hash(6))
        #expect(HeadRule.takes(head(7, after: 6), replacing: Bytes32(), kept: kept))
        #expect(HeadRule.takes(head(9, after: 8), replacing: hash(6), kept: kept))
    }

    @Test func aHigherNumberAloneIsNothing() {
        let kept = (head(6, after: 5), hash(6))
        #expect(!HeadRule.takes(head(9, after: 8), replacing: Bytes32(), kept: kept))
        #expect(!HeadRule.takes(head(9, after: 8), replacing: hash(5), kept: kept))
    }

    @Test func theHistoryNeverGoesBack() {
        let kept = (head(6, after: 5), hash(6))
        for sequence in [0, 5, 6] as [UInt64] {
            #expect(!HeadRule.takes(head(sequence, after: 6), replacing: hash(6), kept: kept))
        }
    }
}

@Suite struct HeadPutRuleTests {
    private func mark(_ sequence: UInt64, _ branch: UInt8 = 0) -> HeadMark {
        HeadMark(sequence: sequence, hash: SHA256.hash([UInt8(truncatingIfNeeded: sequence), branch]))
    }
    private func next(_ held: HeadMark?, named: [Bytes32] = [], joined: [HeadMark] = []) -> HeadPutRule.Step {
        let covered = (1...9).map { mark($0) }
        return HeadPutRule.next(
            after: held, put: mark(9), named: named, history: Set(covered + [mark(10)] + joined),
            covered: Set(covered))
    }

    @Test func whatIsKeptIsSeen() {
        #expect(next(mark(9)) == .kept)
        #expect(next(nil) == .refused)
    }

    @Test func anOlderHeadIsNamedOnce() {
        #expect(next(mark(4)) == .again(replacing: mark(4).hash))
        #expect(next(mark(4), named: [mark(4).hash]) == .refused)
        #expect(next(mark(3), named: [mark(4).hash]) == .again(replacing: mark(3).hash))
    }

    @Test func aNewerOneCountsIfItFollows() {
        #expect(next(mark(10)) == .kept)
        let ofAnotherBranch = HeadPutRule.next(
            after: mark(10, 1), put: mark(9), named: [], history: [mark(9), mark(10, 1)], covered: [mark(9, 1)])
        #expect(ofAnotherBranch == .refused)
    }

    /// Found by the simulation: a head from before a recovery took the place of the other branch's.
    @Test func aHeadIsNotReplacedByOneFromBeforeTheBranchesWereJoined() {
        #expect(next(mark(4, 1), joined: [mark(4, 1)]) == .refused)
    }

    @Test func whatTheHistoryDoesNotContainIsARival() {
        for other in [mark(4, 1), mark(9, 1), mark(12)] { #expect(next(other) == .rival(other)) }
        #expect(HistoryError(found: mark(4, 1), known: 9) == .forked(at: 4))
        #expect(HistoryError(found: mark(9, 1), known: 9) == .forked(at: 9))
        #expect(HistoryError(found: mark(12), known: 9) == .behind(known: 9, found: 12))
    }
}
