import QuloudCore
import QuloudOwner
import Synchronization
import Testing

@testable import QuloudServices

@Suite struct TurnstileTests {
    private let turnstile = Turnstile()

    /// Goes in, says so, and stays until it is let out.
    private func begin(
        _ work: OwnerWork, waiting: @escaping @Sendable (OwnerWork) -> Void = { _ in }
    ) -> (inside: Promise<Void>, out: Promise<Void>, task: Task<Void, any Error>) {
        let (inside, out, turnstile) = (Promise<Void>(), Promise<Void>(), turnstile)
        let task = Task {
            try await turnstile.taking(work, waiting: waiting) { _ in
                inside.fulfil(.success(()))
                try await out.value()
            }
        }
        return (inside, out, task)
    }

    @Test func aBackupGoesOnBesideAnAudit() async throws {
        let audit = begin(.audit)
        try await audit.inside.value()
        let backup = begin(.backup)
        try await backup.inside.value()
        for out in [audit.out, backup.out] { out.fulfil(.success(())) }
        try await audit.task.value
        try await backup.task.value
    }

    @Test func whatPlacesChunksGoesOneAfterTheOther() async throws {
        let first = begin(.backup)
        try await first.inside.value()
        let told = Promise<OwnerWork>()
        let second = begin(.healing) { told.fulfil(.success($0)) }
        #expect(try await told.value() == .backup)
        #expect(second.inside.current == nil)
        first.out.fulfil(.success(()))
        try await second.inside.value()
        second.out.fulfil(.success(()))
        try await second.task.value
    }

    /// Whoever waited for it would wait for ever.
    @Test func whoGivesUpWaitingIsInNobodysWay() async throws {
        let first = begin(.backup)
        try await first.inside.value()
        let told = Promise<OwnerWork>()
        let second = begin(.backup) { told.fulfil(.success($0)) }
        _ = try await told.value()
        let third = begin(.backup)
        second.task.cancel()
        await #expect(throws: CancellationError.self) { try await second.task.value }
        first.out.fulfil(.success(()))
        try await third.inside.value()
        third.out.fulfil(.success(()))
        try await third.task.value
    }

    @Test(arguments: OwnerWork.allCases, ["same", "other"])
    func whatGoesBetweenTwoSlices(work: OwnerWork, subject: String) async throws {
        let (began, arrived, isOver) = (Promise<Void>(), Promise<Void>(), Latest(false))
        let backup = Task { [turnstile] in
            try await turnstile.taking(.backup, of: "same") { turn in
                began.fulfil(.success(()))
                try await arrived.value()
                try await turn.pass()
                isOver.set(true)
            }
        }
        try await began.value()
        let wentFirst = try await turnstile.taking(work, of: subject, waiting: { _ in arrived.fulfil(.success(())) }) {
            _ in
            defer { arrived.fulfil(.success(())) }
            return !isOver.value
        }
        try await backup.value
        #expect(wentFirst == !([.alone, .resealing].contains(work) || work == .backup && subject == "same"))
    }

    @Test func theRuleIsTheSameFromBothSides() {
        for one in OwnerWork.allCases {
            for other in OwnerWork.allCases { #expect(one.goes(beside: other) == other.goes(beside: one)) }
        }
    }
}
