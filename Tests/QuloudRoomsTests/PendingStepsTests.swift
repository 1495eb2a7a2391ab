import QuloudCore
import QuloudCrypto
import QuloudSharing
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct PendingStepsTests {
    private let pending = PendingSteps()
    private let time = ManualTime()
    private let mia = NodeID(SHA256.hash([1]))
    private let noa = NodeID(SHA256.hash([2]))

    /// Asks for work that does not end, and lets the node's patience pass.
    private func begin(_ step: UInt8, _ work: @escaping @Sendable () async -> StepAnswer) async throws -> StepAnswer {
        async let answer = pending.answer(SHA256.hash([step]), of: mia, time: time, work)
        await time.waitForSleepers(1)
        time.advance(by: .seconds(3))
        return try await answer
    }

    @Test func slowWorkRunsOnceAndIsFetchedByAskingAgain() async throws {
        let finish = Promise<Int>()
        #expect(try await begin(0) { StepAnswer((try? await finish.value()) ?? 0) } == .pending)
        #expect(try await begin(0) { StepAnswer(2) } == .pending)
        #expect(try await pending.answer(SHA256.hash([0]), of: noa, time: time) { StepAnswer(3) } == StepAnswer(3))
        finish.fulfil(.success(1))
        #expect(try await pending.answer(SHA256.hash([0]), of: mia, time: time) { StepAnswer(4) } == StepAnswer(1))
        #expect(try await pending.answer(SHA256.hash([0]), of: mia, time: time) { StepAnswer(5) } == StepAnswer(5))
    }

    @Test func aMemberHasFourStepsAtOnceAndForgottenOnesAreCancelled() async throws {
        let cancelled = (0..<4).map { _ in Promise<Void>() }
        for (step, promise) in cancelled.enumerated() {
            _ = try await begin(UInt8(step)) {
                _ = try? await Promise<Void>().value()
                promise.fulfil(.success(()))
                return StepAnswer(0)
            }
        }
        #expect(try await pending.answer(SHA256.hash([9]), of: mia, time: time) { StepAnswer(1) } == .pending)
        #expect(try await pending.answer(SHA256.hash([9]), of: noa, time: time) { StepAnswer(1) } == StepAnswer(1))
        time.advance(by: .seconds(600))
        #expect(try await pending.answer(SHA256.hash([9]), of: mia, time: time) { StepAnswer(1) } == StepAnswer(1))
        for promise in cancelled { try await promise.value() }
    }
}
