import QuloudCore
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudDelegation
@testable import QuloudServices

@Suite struct DelegateRuleTests {
    private let nodes = (10...16).map { NodeID(TokenBench.bytes($0)) }

    @Test func onlyLostCopiesAreMissing() throws {
        let bench = try TokenBench()
        let entry = RepairPage.Entry(try bench.permit(for: [1]), holders: Array(nodes[..<3]), added: [nodes[3]])
        #expect((0...3).map { DelegateRule.missingCopies(of: entry, lost: Set(nodes[..<$0])) } == [0, 0, 1, 2])
        let piece = RepairPage.Entry(try bench.permit(for: [1], copies: 0), holders: [])
        #expect(DelegateRule.missingCopies(of: piece, lost: []) == 0)
    }

    @Test func aCopyGoesToAnotherSiteFirst() throws {
        let bench = try TokenBench()
        let labels = ["shed", "attic", "shed", "home", "barn", "full"]
        var holders = Dictionary(
            uniqueKeysWithValues: zip(nodes, labels.map { DelegateRule.Holder(label: $0, space: 9) }))
        holders[nodes[5]]?.space = 0
        holders[bench.owner.id] = DelegateRule.Holder(label: "", space: 9)
        let entry = RepairPage.Entry(try bench.permit(for: [1]), holders: [nodes[0]])
        let targets = DelegateRule.targets(for: entry, among: holders, failed: [nodes[4]], token: bench.token)
        #expect(targets.map(\.node) == Array(nodes[1...4]))
        #expect(targets.map(\.isIdeal) == [true, false, false, false])
    }

    @Test func aSpareHolderComesFirstOnlyIfItsSiteIsBetter() throws {
        let bench = try TokenBench()
        let holders: [NodeID: DelegateRule.Holder] = [
            nodes[1]: .init(label: "attic", space: 9), nodes[2]: .init(label: "barn", space: 9, isSpare: true),
            nodes[3]: .init(label: "home", space: 9),
        ]
        for byte in 0..<20 as Range<UInt8> {
            let entry = RepairPage.Entry(try bench.permit(for: [byte]), holders: [nodes[0]])
            let targets = DelegateRule.targets(for: entry, among: holders, failed: [], token: bench.token)
            #expect(targets.map(\.node) == Array(nodes[1...3]))
        }
    }

    @Test func everyPageIsReadOnceInTheAuditPeriod() throws {
        var terms = try TokenBench().token.terms
        for page in 0..<70 {
            let turns = (5..<35).count { DelegateRule.reads(pageAt: page, inPass: $0, terms) }
            #expect(turns == 1)
        }
        (terms.auditPeriod, terms.grace, terms.lease) = (.zero, .zero, .zero)
        #expect(DelegateRule.reads(pageAt: 1, inPass: 1, terms))
    }

    @Test func onlyTimeInWhichAHolderWasAskedCountsAsSilence() throws {
        let bench = try TokenBench()
        var held = HeldToken(bench.token, heardAt: bench.time.now)
        held.silences.updateValue(nil, forKey: nodes[0])
        for _ in 0...36 {
            #expect(held.lost.isEmpty)
            held.note(responsive: [], among: [nodes[0]], after: TokenBench.day * 30)
        }
        #expect(held.lost == [nodes[0]])
        var writer = WireWriter()
        held.write(to: &writer)
        var reader = WireReader(writer.bytes)
        let reread = try HeldToken(from: &reader)
        #expect(reread == held)
        held.note(responsive: [nodes[0]], among: [nodes[0]], after: .zero)
        #expect(held.lost.isEmpty)
    }
}
