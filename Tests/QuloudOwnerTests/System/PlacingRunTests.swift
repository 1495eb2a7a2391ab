import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    @Suite struct PlacingRunTests {
        /// A backup does not wait for the chunks of a database that turns out to be damaged.
        @Test(.timeLimit(.minutes(10))) func aRunEndsWithChunksThatNobodyWaitsFor() async throws {
            try await World.with(holders: 3) { world, _ in
                let context = try world.owner().context
                let progress = ProgressMeter(BackupProgress(), time: context.time) { _ in }
                let run = try await PlacingRun(context, vault: context.keys.own, progress: progress)
                let (_, summary) = try await run.placing {
                    for seed in UInt64(0)..<20 {
                        try await run.stage.submit(testBytes(5000, seed: seed)[...], source: [], purpose: .data)
                    }
                }
                #expect(summary.complete == 20)
            }
        }
    }
}
