import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// Somebody has the owner's machine for a while, and wants its snapshots gone by its own rule.
@Suite(.virtualTime) struct ForgedClockTests {
    /// A clock on the wall that was set forward.
    private struct ForgedTime: TimeSource {
        let base: TestTime
        let lead: Duration
        var now: Timestamp { base.now.advanced(by: lead) }
        var uptime: Duration { base.uptime }
        func sleep(for duration: Duration) async throws { try await base.sleep(for: duration) }
    }

    private let time = TestTime.virtual
    private static let day: Duration = .seconds(86_400)

    private func holder(_ number: UInt8, _ fabric: SimulatedFabric) async throws -> Task<Void, Never> {
        let keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
        let (connection, index) = (fabric.holder(), InMemoryChunkIndex())
        let context = HolderContext(
            keys: keys, index: index, heads: index, blobs: InMemoryBlobStore(), fabric: connection, time: time,
            entropy: SeededEntropy(seed: UInt64(number)), settings: HolderSettings(), isOwn: { _ in false },
            note: { _ in })
        let running = Task<Void, Never> { try? await AnswerQuestions(context).run() }
        await fabric.waitUntilServing([keys.id])
        return running
    }

    /// Five days that are true, and seven years that are not.
    private func snapshots() -> [Snapshot] {
        let real = (1...5).map { time.now.advanced(by: Self.day * ($0 - 5) - .seconds(60)) }
        let forged = (1...7).map { time.now.advanced(by: Self.day * 365 * $0) }
        return (real + forged).enumerated().map { index, moment in
            var snapshot = Sample.snapshot(UInt64(index + 1), at: moment.seconds).numbered(UInt64(index + 1))
            snapshot.notes = SnapshotNotes(set: "letters")
            return snapshot
        }
    }

    /// With one friend it is word against word.
    @Test(arguments: [0, 20], [1, 3] as [UInt8]) func aForgedClockAgesNothingOut(years: Int, friends: UInt8)
        async throws
    {
        let fabric = SimulatedFabric(time: time)
        var holders: [Task<Void, Never>] = []
        for number in 1...friends { holders.append(try await holder(number, fabric)) }
        defer { for holder in holders { holder.cancel() } }
        let (catalog, all) = (InMemoryOwnerCatalog(), snapshots())
        _ = try await catalog.advance(
            to: HeadRecord(sequence: 12, bytes: [1]), after: nil, adding: all, forgetting: [], at: time.now)
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 9, count: OwnerKeys.rootCount))),
            catalog: catalog, fabric: fabric.owner(), time: ForgedTime(base: time, lead: Self.day * 365 * years),
            entropy: SeededEntropy(seed: 9), settings: OwnerSettings(), ownNode: nil)
        var set = BackupSet(name: "letters", paths: ["/home/letters"])
        set.keep.daily = 5
        let service = OwnerService(context, tree: InMemoryTree(), sets: BackupSets([set]))
        let forgetting = try await service.forgetByRule(of: set, isDry: true, observer: { _ in })
        #expect(forgetting.verdicts.count == 12 && forgetting.gone.isEmpty, "\(forgetting.gone.map(\.number))")
    }
}
