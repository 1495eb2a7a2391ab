import QuloudCore
import QuloudOwner
import QuloudTestKit
import Testing

extension SystemTests {
    @Suite struct DailyHourTests {
        private static let hour = DailyHour(start: .seconds(7200))

        /// `body` begins two hours after the daily hour did, with a backup that was just made.
        private func afterTheHour(_ body: ([TestHolder], TestOwner) async throws -> Void) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner { $0.dailyHour = Self.hour }
                owner.live(Self.hour.time(untilNextAfter: owner.time.now) + DailyHour.length * 2)
                owner.tree.fillHome()
                try await owner.backup()
                try await body(holders, owner)
            }
        }

        @Test(arguments: [(hours: 15 * 24 + 1, false), (hours: 16 * 24 - 2, true), (hours: 16 * 24 + 2, true)])
        func aRenewalWaitsForTheHourUnlessThatWasMissed(hours: Int, isDone: Bool) async throws {
            try await afterTheHour { _, owner in
                owner.live(DailyHour.length * hours + .seconds(60))
                let renewed = try await RenewLeases(owner.context, isRoutine: true).run()
                #expect((renewed > 0) == isDone)
            }
        }

        @Test func aLivenessCheckIsWrittenOnlyInTheHourOrWhenAHolderIsGone() async throws {
            try await afterTheHour { holders, owner in
                func isWritten(after pause: Duration) async throws -> Bool {
                    let before = try await owner.catalog.nodes()
                    owner.live(pause)
                    _ = try await RollCall(owner.context, isRoutine: true).run()
                    return try await owner.catalog.nodes() != before
                }
                var written: [Bool] = []
                for pause in [.seconds(600), DailyHour.length * 22, DailyHour.length * 2] {
                    written.append(try await isWritten(after: pause))
                }
                await holders[0].stop()
                written.append(try await isWritten(after: .seconds(600)))
                #expect(written == [false, true, false, true])
            }
        }
    }
}
