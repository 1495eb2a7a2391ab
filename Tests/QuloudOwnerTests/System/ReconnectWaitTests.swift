import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// A recovery that has missed members tries again if they connect within seconds, and only then.
    @Suite struct ReconnectWaitTests {
        private static let nobody = RecoverError.unanswered(HoldersSilent(present: [], clock: nil))

        @Test func aMemberThatReconnectsIsWorthOneMoreAttempt() async throws {
            try await World.with(holders: 1) { world, holders in
                let returnsAt = world.time.uptime + .seconds(5)
                holders[0].cheat.withLock { [time = world.time] in
                    $0 = { question, honest in time.uptime < returnsAt ? nil : await honest(question) }
                }
                var wait = ReconnectWait(try world.owner().context) { _ in }
                let triesAgain = try await wait.helps(after: Self.nobody, among: [holders[0].id])
                let triesForEver = try await wait.helps(after: Self.nobody, among: [holders[0].id])
                #expect(triesAgain && !triesForEver)
            }
        }

        @Test func aMemberThatStaysAwayIsNot() async throws {
            try await World.with(holders: 1) { world, holders in
                holders[0].cheat.withLock { $0 = { _, _ in nil } }
                var wait = ReconnectWait(try world.owner().context) { _ in }
                let triesAgain = try await wait.helps(after: .noHead, among: [holders[0].id])
                #expect(!triesAgain)
            }
        }

        @Test func aHolderThatWasConnectedAndSilentHasHadItsTime() async throws {
            try await World.with(holders: 1) { world, holders in
                var wait = ReconnectWait(try world.owner().context) { _ in }
                let silence = HoldersSilent(present: [holders[0].id], clock: nil)
                let triesAgain = try await wait.helps(after: .unanswered(silence), among: [holders[0].id])
                #expect(!triesAgain)
            }
        }
    }
}
