import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

struct HolderHintTests {
    @Test(arguments: StoreState.Fault.allCases) func onlyDataThatIsGoneCallsForANewIndex(fault: StoreState.Fault) throws
    {
        var holder = Samples.holder
        (holder.problem, holder.fault) = (fault.text, "\(fault)")
        let finding = try #require(holder.findings(TimeText(now: 0, isUTC: true)).first)
        #expect(finding.hint.contains("`quloud fix blobs`") == [.absent, .missingFiles].contains(fault))
    }
}
