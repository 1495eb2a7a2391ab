import Foundation
import QuloudSimulation
import QuloudSystem
import QuloudTestTraits
import Testing

/// The built `quloud-simulate`. Seeds that once found something stay in the list.
@Suite struct SimulationTests {
    private static let path: String = {
        let bundle = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""
        return (bundle as NSString).deletingLastPathComponent + "/quloud-simulate"
    }()

    private func simulate(_ arguments: String...) async throws -> (exit: ChildProcess.Exit, output: String) {
        try await CapturedRun.run(Self.path, arguments, outputMax: 1 << 20)
    }

    #if DEBUG
        /// Each takes much longer than in the release build, which runs the same ones and more.
        private static let usual = isLongForm ? "50" : "10"
    #else
        private static let usual = "200"
    #endif
    /// Fewer where a sanitizer slows everything down.
    private static let seeds = ProcessInfo.processInfo.environment["QULOUD_SIMULATED_SEEDS"] ?? usual

    @Test func everyInvariantHoldsOverManySeeds() async throws {
        let run = try await simulate("--seeds", Self.seeds)
        #expect(run.exit == .code(0), "\(run.output)")
        #expect(run.output.contains("every invariant held"))
        let reached = run.output.components(separatedBy: "not reached:")[0]
        #expect(reached.contains("links: chunk taken from the owner"), "\(run.output)")
        #expect(reached.contains("backup: files rebundled"), "\(run.output)")
    }

    #if DEBUG
        private static let greenSeeds = isLongForm ? "36" : "5"
    #else
        /// Enough for the run to fail if it misses a story.
        private static let greenSeeds = "200"
    #endif

    @Test func wheneverStatusIsGreenARestoreSucceeds() async throws {
        let seeds = ProcessInfo.processInfo.environment["QULOUD_SIMULATED_SEEDS"] ?? Self.greenSeeds
        let run = try await simulate("--green", "--seeds", seeds)
        #expect(run.exit == .code(0), "\(run.output)")
        let reached = run.output.components(separatedBy: "not reached:")[0]
        #expect(reached.contains("green: recovered from the words"), "\(run.output)")
    }

    /// Sets in pieces, a quorum of one, and the holder of the vault's list switched off.
    @Test(.longForm, arguments: [12918, 14047]) func theHeirFindsTheVaultWhileStatusIsGreen(seed: Int) async throws {
        let run = try await simulate("--green", "--seed", "\(seed)")
        #expect(run.exit == .code(0), "\(run.output)")
    }

    /// A set with more copies than the node's default, recovered while one of its holders is off.
    @Test(.longForm) func statusKnowsTheRedundancyOfASetAfterARecovery() async throws {
        let run = try await simulate("--green", "--seed", "105205")
        #expect(run.exit == .code(0) && run.output.contains("machine destroyed and replaced"), "\(run.output)")
    }

    @Test(.longForm) func aSeedOfGreenIsTrueReplaysAfterOthers() async throws {
        let alone = try await simulate("--green", "--seed", "3")
        let digest = alone.output.split(separator: "\n").first { $0.hasPrefix("digest:") }?.split(separator: " ").last
        let together = try await CapturedRun.run(
            "/usr/bin/env",
            ["SWIFT_DETERMINISTIC_HASHING=1", Self.path, "--worker", "1", "1", "3", "0", "0", "--green"],
            outputMax: 1 << 20)
        let end = together.output.split(separator: "\n").first { $0.hasPrefix("@ end 3 ") }
        #expect(digest != nil && end?.split(separator: " ")[4] == digest)
    }

    /// 1 Mbit/s and 300 ms there and back take two hours and a half for each of them.
    @Test(.longForm) func gigabytesGoOverASlowLineThatIsBrokenOff() async throws {
        let run = try await simulate("--haul", "2")
        #expect(run.exit == .code(0) && run.output.contains("everything arrived"), "\(run.output)")
    }

    @Test func aRestoreOutlastsTheSlowestLines() async throws {
        let run = try await simulate("--long-tail", "all")
        #expect(run.exit == .code(0) && run.output.contains("everything came back"), "\(run.output)")
    }

    @Test(.longForm) func aRestoreDoesNotWaitForTheSlowestFriend() async throws {
        let run = try await simulate("--long-tail")
        #expect(run.exit == .code(0) && run.output.contains("nobody waits"), "\(run.output)")
    }

    /// With two friends lost and the household's machine, too. Over a whole year: `scripts/simulate --year`.
    @Test(.longForm) func twoMonthsOfAHouseholdGoAsPromised() async throws {
        let run = try await simulate("--year", "60")
        #expect(run.exit == .code(0) && run.output.contains("every promise held"), "\(run.output)")
    }

    /// Over a whole year: `scripts/simulate --quiet`.
    @Test(arguments: isLongForm ? ["1", "2", "3"] : ["1"])
    func ordinaryLifeRaisesNoAlarm(household: String) async throws {
        let run = try await simulate("--quiet", isLongForm ? "30" : "5", household)
        #expect(run.exit == .code(0) && run.output.contains("no alarm"), "\(run.output)")
    }

    @Test func membersAgreeThroughReloadsClustersAndATakeover() async throws {
        let run = try await simulate("--members", Self.seeds)
        #expect(run.exit == .code(0) && run.output.contains("every invariant held"), "\(run.output)")
    }

    #if DEBUG
        private static let destinationCases = "--sample"
    #else
        private static let destinationCases = "alone,beside"
    #endif

    @Test func everyKindOfDestinationConformsInEveryState() async throws {
        let run = try await simulate("--destinations", Self.destinationCases)
        let told = run.output.split(separator: "\n").filter { !$0.hasPrefix("ok ") && !$0.hasPrefix("cannot exist") }
        #expect(run.exit == .code(0) && run.output.contains("cases conform"), "\(told.joined(separator: "\n"))")
    }

    @Test func aRecoveryEndsWithTheNewestHistoryOfAllSources() async throws {
        let run = try await isLongForm ? simulate("--sources") : simulate("--sources", "--sample")
        #expect(run.exit == .code(0) && run.output.contains("recoveries are complete"), "\(run.output)")
    }

    /// Every way that is known, a few times each; over many seeds: `scripts/simulate --cheats`.
    @Test func whoCheatsIsCaughtAsOftenAsIsClaimed() async throws {
        let run = try await simulate("--cheats", "1")
        #expect(run.exit == .code(0) && run.output.contains("every chance is as claimed"), "\(run.output)")
    }

    /// At some writes; at all of them: `scripts/simulate --crashes`.
    @Test func chunksInPiecesSurviveAPowerCut() async throws {
        let run = try await simulate("--crashes", "20")
        #expect(run.exit == .code(0) && run.output.contains("everything came back"), "\(run.output)")
    }

    /// Nodes that are lost one by one take as much with them as the formula says.
    @Test func thePlanSaysWhatIsCounted() async throws {
        let run = try await simulate("--durability", "9", "10", "100")
        #expect(run.exit == .code(0) && run.output.contains("quloud plan says what was counted"), "\(run.output)")
    }

    /// On disks of files, too, and whatever the process ran before.
    @Test(.longForm, arguments: [2, 4])
    func aSeedOnRealAdaptersReplaysAfterOthers(seed: Int) async throws {
        let alone = try await simulate("--seed", "\(seed)")
        #expect(alone.output.contains("world on real adapters"))
        let digest = alone.output.split(separator: "\n").first { $0.hasPrefix("digest:") }?.split(separator: " ").last
        let together = try await CapturedRun.run(
            "/usr/bin/env", ["SWIFT_DETERMINISTIC_HASHING=1", Self.path, "--worker", "1", "1", "\(seed)", "0", "0"],
            outputMax: 1 << 20)
        let end = together.output.split(separator: "\n").first { $0.hasPrefix("@ end \(seed) ") }
        #expect(digest != nil && end?.split(separator: " ")[4] == digest)
    }

    /// The tests of replays rely on these seeds for covering both cases, and the heir's seeds on having no links.
    @Test(arguments: [2, 3, 4, 26, 84, 12918, 14047]) func theSameSeedsKeepHavingLinks(seed: Int) {
        #expect(Simulation.hasLinks(UInt64(seed)) == [3, 4, 26].contains(seed))
    }

    @Test(.longForm, arguments: [3, 26, 84])
    func aSeedReplaysExactly(seed: Int) async throws {
        let first = try await simulate("--seed", "\(seed)")
        let second = try await simulate("--seed", "\(seed)")
        let digests = [first, second].map { run in run.output.split(separator: "\n").first { $0.hasPrefix("digest:") } }
        #expect(digests[0] != nil && digests[0] == digests[1])
        let other = try await simulate("--seed", "\(seed + 1)")
        #expect(!other.output.contains(digests[0] ?? "digest"))
    }
}
