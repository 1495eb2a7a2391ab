import QuloudCore
import QuloudHolder
import QuloudRuntime
import QuloudSystem

/// Everything that a holder does while its node runs: answers, takes chunks, removes what has ended, and reads back what it keeps. The
/// simulation runs the same.
package struct HolderService: Sendable {
    package let context: HolderContext
    /// Every blob is read back within this period.
    private let scrubWithin: Duration
    let logger: Logger

    private static let expireEvery: Duration = .seconds(600)
    private static let scrubEvery: Duration = .seconds(60)

    package init(_ context: HolderContext, scrubWithin: Duration, logger: Logger) {
        self.context = context
        self.scrubWithin = scrubWithin
        self.logger = logger
    }

    /// Reads every blob back now. Returns how many were found damaged or gone that were not known to be.
    package func scrubAll() async throws -> Int {
        let scrub = Scrub(context)
        let damaged = try await scrub.readAll()
        guard let gap = await scrub.gap else { return damaged }
        let found = damaged > 0 ? " (\(Wording.count(damaged, "chunk")) damaged or missing so far)" : ""
        throw Failure(.failed, "the scrub did not check every chunk\(found): \(gap)", hint: "see `quloud status`")
    }

    /// Runs until cancelled, or until another process is found that works with this node's key and has the older right: its claim
    /// is returned then.
    /// - Parameter serving: called once nobody else was found.
    package func run(serving: @escaping @Sendable () -> Void) async -> PresenceClaim? {
        let presence = Presence(context)
        return await withTaskGroup(of: Void.self, returning: PresenceClaim?.self) { group in
            group.addTask { await answer(presence) }
            defer { group.cancelAll() }
            let other = await presence.enter()
            guard other == nil, !Task.isCancelled else { return other }
            serving()
            group.addTask { await AcceptChunks(context).run() }
            group.addTask { await expire() }
            group.addTask { await scrub() }
            return await presence.watch()
        }
    }

    private func answer(_ presence: Presence) async {
        let answers = AnswerQuestions(context, presence: presence)
        await context.router.routing(answers.routes) {
            await repeating("serving questions", "answering requests", every: .seconds(1)) {
                try await context.router.listen(on: context.fabric)
            }
        }
    }

    /// Not at once: a machine that has just started may not know the time yet.
    private func expire() async {
        try? await context.time.sleep(for: Self.expireEvery)
        var reported = 0
        await repeating("removing expired chunks", "deleting expired chunks", every: Self.expireEvery) {
            let leases = ExpireLeases(context)
            guard try await leases.isUrgent() || !context.isQuietTime else { return }
            let swept = try await leases.sweep()
            let reclaimed = context.counters.values.reclaimed
            let removed = swept + reclaimed - reported
            reported = reclaimed
            if removed > 0 {
                logger.tell(
                    .chunksExpired, "deleted \(Wording.count(removed, "released or expired chunk"))",
                    [.chunks: .integer(removed)])
            }
        }
    }

    private func scrub() async {
        let scrub = Scrub(context)
        try? await context.time.sleep(for: Self.scrubEvery)
        await repeating("scrubbing", "the scrub", every: Self.scrubEvery) {
            let damaged = try await scrub.step(after: Self.scrubEvery, within: scrubWithin)
            if damaged > 0 {
                logger.tell(
                    .scrubFound, "the scrub found \(Wording.count(damaged, "damaged or missing chunk"))",
                    [.chunks: .integer(damaged)])
            }
        }
    }

    private func repeating(
        _ what: String, _ title: String, every pause: Duration, _ work: () async throws -> Void
    ) async {
        while !Task.isCancelled {
            do { try await work() } catch { logger.tellFailure(of: what, error, saying: "\(title) failed") }
            try? await context.time.sleep(for: pause)
        }
    }
}
