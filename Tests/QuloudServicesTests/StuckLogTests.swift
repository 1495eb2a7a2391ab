import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

@Suite(.virtualTime) struct StuckLogTests {
    @Test func eventsThatWaitTooLongAreAProblem() async throws {
        let (time, spool) = (TestTime.virtual, InMemoryLogSpool())
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: OwnerKeys.rootCount))),
            catalog: InMemoryOwnerCatalog(), fabric: SimulatedFabric(time: time).owner(), time: time,
            entropy: SeededEntropy(seed: 9), settings: OwnerSettings(), ownNode: nil)
        let logs = EventLogExtension(EventLogs(spool, LogRules(), time: time))
        let owner = OwnerService(context, tree: InMemoryTree(), sets: BackupSets([]), extensions: ExtensionList([logs]))
        _ = try await LogService(owner).append(
            LogPart(log: try LogName("door"), key: 1, texts: [try EventText("{}".utf8)]))
        #expect(try await owner.status().logProblem == nil)
        time.pass(.seconds(2 * 86_400))
        #expect(try await owner.status().logProblem?.contains("events in door are overdue") == true)
    }
}
