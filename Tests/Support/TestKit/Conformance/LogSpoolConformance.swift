internal import QuloudCore
import QuloudEventLogs

/// The contract of `LogSpool`, rule by rule.
package enum LogSpoolConformance: String, ConformanceRule {
    case eventsAreNumbered, appendsAreKnownAgain, eventsLeaveForBatches, batchesAreFound, batchesAreLearnt
    case waitingEventsMakeRoom, spoolShrinks, logsAreTrimmed, doubtfulBatchesStartAnew

    /// Checks this rule against a fresh spool. Throws `ConformanceFailure`, or whatever the spool throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any LogSpool>) async throws {
        let subject = try await make()
        switch self {
        case .eventsAreNumbered: try await checkNumbers(subject)
        case .appendsAreKnownAgain: try await checkRepeated(subject)
        case .eventsLeaveForBatches: try await checkClosing(subject)
        case .batchesAreFound: try await checkFinding(subject.port)
        case .batchesAreLearnt: try await checkLearning(subject)
        case .waitingEventsMakeRoom: try await checkMakingRoom(subject.port)
        case .spoolShrinks: try await checkShrinking(subject)
        case .logsAreTrimmed: try await checkTrimming(subject)
        case .doubtfulBatchesStartAnew: try await checkDoubt(subject)
        }
    }

    private static let now = Timestamp(seconds: 1_700_000_000)

    private func part(_ log: String, _ key: UInt64, _ texts: String...) throws -> LogPart {
        LogPart(log: try LogName(log), key: key, texts: try texts.map { try EventText($0.utf8) })
    }

    private func texts(_ spool: any LogSpool, _ log: LogName, after: UInt64 = 0) async throws -> [String]? {
        try await spool.waiting(in: log, after: after, bytes: 1 << 20)?.map {
            String(decoding: $0.event.text, as: UTF8.self)
        }
    }

    private func checkNumbers(_ subject: PortUnderTest<any LogSpool>) async throws {
        let spool = subject.port
        let a = try LogName("a")
        let ranges = try await spool.append(
            [try part("a", 1, "{}", "{\"n\":1}"), try part("b", 2, "{}"), try part("a", 3, "{\"n\":2}")], at: Self.now)
        try require(ranges, is: [1...2, 1...1, 3...3], "numbers")
        let again = try await subject.reopen()
        try require(try await again.logs().map(\.name.text), is: ["a", "b"], "logs")
        let log = try await again.log(a)
        try require([log?.last, log?.batched, log?.batches], is: [3, 0, 0], "what is known of a log")
        try require(log?.waitingBytes, is: 16, "bytes that wait")
        try require(log?.waitsSince, is: Self.now, "since when they do")
        try require(try await texts(again, a), is: ["{}", "{\"n\":1}", "{\"n\":2}"], "events")
        try require(try await texts(again, a, after: 2), is: ["{\"n\":2}"], "the last one")
        try require(try await texts(again, LogName("c")), is: [], "events of no log")
        let few = try await again.waiting(in: a, after: 0, bytes: 1)
        try require(few?.count, is: 1, "events where there is room for none")
        try require(few?.first?.leaf, is: few?.first?.event.leaf, "what an event hashes to")
    }

    private func checkRepeated(_ subject: PortUnderTest<any LogSpool>) async throws {
        _ = try await subject.port.append([try part("a", 1, "{}", "{}")], at: Self.now)
        let spool = try await subject.reopen()
        let ranges = try await spool.append([try part("a", 1, "{}", "{}"), try part("a", 2, "{}")], at: Self.now)
        try require(ranges, is: [1...2, 3...3], "an append that is repeated")
        try require(try await spool.log(LogName("a"))?.last, is: 3, "the last event")
    }

    /// Makes the first `count` events that wait a batch.
    private func close(_ spool: any LogSpool, _ log: LogName, _ count: Int) async throws -> EventBatch {
        let known = try await spool.log(log) ?? SpooledLog(log)
        let events = try await spool.waiting(in: log, after: known.batched, bytes: 1 << 20) ?? []
        let batch = EventBatch(log: log, number: known.batches + 1, events: events.prefix(count).map(\.event))
        try await spool.close(
            SpooledBatch(entry: batch.entry(), seen: batch.seen, closedAt: Self.now), content: batch.encoded)
        return batch
    }

    private func checkClosing(_ subject: PortUnderTest<any LogSpool>) async throws {
        let a = try LogName("a")
        _ = try await subject.port.append([try part("a", 1, "{}", "{}", "{\"n\":3}")], at: Self.now)
        let batch = try await close(subject.port, a, 2)
        let spool = try await subject.reopen()
        try require(try await texts(spool, a), is: nil, "events that left")
        try require(try await texts(spool, a, after: 2), is: ["{\"n\":3}"], "events that wait")
        try require(try await spool.content(of: 1, in: a), is: batch.encoded, "the batch")
        try require(try await spool.content(of: 2, in: a), is: nil, "a batch that is not there")
        let log = try await spool.log(a)
        try require([log?.last, log?.batched, log?.batches], is: [3, 2, 1], "what is known of the log")
        try require(log?.waitingBytes, is: 7, "bytes that wait")
        // Once more: as after a crash.
        let known = SpooledBatch(entry: batch.entry(), seen: batch.seen, closedAt: Self.now)
        try await spool.close(known, content: batch.encoded)
        try require(try await spool.log(a), is: log, "the log after it was closed again")
        try require(try await spool.unrecorded(limit: 9), is: [known], "batches that the custody log lacks")
        try require(try await spool.append([try part("a", 2, "{}")], at: Self.now), is: [4...4], "the next event")
    }

    private func checkFinding(_ spool: any LogSpool) async throws {
        let a = try LogName("a")
        for number in 1...5 {
            let text = "{\"ts\":\(1_700_000_000 + number * 100),\"n\":\(number)}"
            _ = try await spool.append([try part("a", UInt64(number), text)], at: Self.now)
            _ = try await close(spool, a, 1)
        }
        _ = try await spool.append([try part("a", 6, "{}")], at: Self.now)
        func numbers(_ query: LogQuery, after: UInt64 = 0, limit: Int = 9) async throws -> [UInt64] {
            let found = try await spool.batches(for: query, after: after, limit: limit)
            return found.batches.map(\.entry.number) + [found.upTo]
        }
        var query = LogQuery(a)
        try require(try await numbers(query), is: [1, 2, 3, 4, 5, 5], "all, and how far that is")
        try require(try await numbers(query, after: 1, limit: 2), is: [2, 3, 3], "a page")
        query.from = Timestamp(seconds: 1_700_000_200)
        query.to = Timestamp(seconds: 1_700_000_400)
        try require(try await numbers(query), is: [2, 3, 5], "those of a time")
        query = LogQuery(a)
        query.fields = [LogField("n".utf8, "4".utf8)]
        try require(try await numbers(query), is: [4, 5], "those that have a value")
        try require(try await spool.batch(with: 3, in: a)?.entry.number, is: 3, "the batch of an event")
        try require(try await spool.batch(with: 6, in: a), is: nil, "the batch of an event that waits")
    }

    private func checkLearning(_ subject: PortUnderTest<any LogSpool>) async throws {
        let (a, b) = (try LogName("a"), try LogName("b"))
        _ = try await subject.port.append([try part("a", 1, "{}", "{}")], at: Self.now)
        let batch = try await close(subject.port, a, 2)
        let chunk = ChunkRef(
            id: .numbered(7), epoch: EpochID(1), contentKey: batch.tree.root, plainSize: 99, sealedSize: 288)
        try await subject.port.note(placed: [batch.entry(in: [chunk])])
        try require(
            try await subject.port.unrecorded(limit: 9).first?.entry.chunks, is: [chunk], "where holders have it")
        let known = SpooledBatch(entry: batch.entry(in: [chunk]), seen: SeenValues(bits: []), closedAt: Self.now)
        try await subject.port.learn([known], of: a, upTo: 12)
        // A log that only holders have.
        let other = EventBatch(log: b, number: 1, events: batch.events).entry(in: [chunk])
        let foreign = SpooledBatch(entry: other, seen: SeenValues(bits: []), closedAt: Self.now)
        try await subject.port.learn([foreign], of: b, upTo: 13)
        let spool = try await subject.reopen()
        try require(try await spool.unrecorded(limit: 9), is: [], "batches that the custody log lacks")
        try require(try await spool.logs().map(\.learnt), is: [12, 13], "how far it was looked through")
        try require(try await spool.logs().map(\.last), is: [2, 2], "the last events")
        try require(try await spool.batch(with: 1, in: a)?.seen, is: batch.seen, "what is known of a batch")
        try require(try await spool.batch(with: 1, in: b)?.entry, is: other, "a batch that was learnt")
        try await spool.note(batch.seen, of: 1, in: b)
        try require(try await spool.batch(with: 1, in: b)?.seen, is: batch.seen, "what turned out to be in it")
        try require(try await spool.append([try part("b", 5, "{}")], at: Self.now), is: [3...3], "the next event")
    }

    private func checkMakingRoom(_ spool: any LogSpool) async throws {
        let a = try LogName("a")
        _ = try await spool.append([try part("a", 1, "{\"n\":1}", "{\"n\":2}")], at: Self.now)
        let events = try [1, 2, 3].map { number in
            LogEvent(
                number: number, receivedAt: Self.now, happenedAt: Self.now, text: try EventText("{}".utf8).bytes)
        }
        let batch = SpooledBatch(
            entry: EventBatch(log: a, number: 1, events: events).entry(), seen: SeenValues(bits: []), closedAt: Self.now
        )
        try await spool.learn([batch], of: a, upTo: 1)
        let waiting = try await spool.waiting(in: a, after: 3, bytes: 1 << 20)
        try require(waiting?.map(\.event.number), is: [4, 5], "events of an old spool")
        try require(waiting?.map(\.leaf), is: waiting?.map(\.event.leaf), "what they hash to now")
        try require(try await texts(spool, a, after: 3), is: ["{\"n\":1}", "{\"n\":2}"], "what they say")
    }

    private func checkShrinking(_ subject: PortUnderTest<any LogSpool>) async throws {
        let (a, spool) = (try LogName("a"), subject.port)
        var batches: [EventBatch] = []
        for number in 1...4 {
            _ = try await spool.append([try part("a", UInt64(number), "{}")], at: Self.now)
            batches.append(try await close(spool, a, 1))
        }
        let known = batches.prefix(3).map { SpooledBatch(entry: $0.entry(), seen: $0.seen, closedAt: Self.now) }
        try await spool.learn(Array(known), of: a, upTo: 3)
        func kept() async throws -> [Bool] {
            var kept: [Bool] = []
            for number in 1...4 { kept.append(try await spool.content(of: UInt64(number), in: a) != nil) }
            return kept
        }
        let early = Timestamp(seconds: 0)
        try await spool.shrink(to: 1 << 20, closedBefore: early)
        try require(try await kept(), is: [true, true, true, true], "what there is room for")
        try await spool.shrink(to: batches[0].encoded.count, closedBefore: early)
        try require(try await kept(), is: [false, false, true, true], "with little room")
        try await spool.shrink(to: 1 << 20, closedBefore: Self.now.advanced(by: .seconds(1)))
        try require(try await kept(), is: [false, false, false, true], "with time over, but what nobody else has")
    }

    private func checkDoubt(_ subject: PortUnderTest<any LogSpool>) async throws {
        let (a, spool) = (try LogName("a"), subject.port)
        var batches: [EventBatch] = []
        for number in 1...3 {
            _ = try await spool.append([try part("a", UInt64(number), "{\"n\":\(number)}")], at: Self.now)
            batches.append(try await close(spool, a, 1))
        }
        _ = try await spool.append([try part("a", 4, "{\"n\":4}")], at: Self.now)
        let known = batches.map { SpooledBatch(entry: $0.entry(), seen: $0.seen, closedAt: Self.now) }
        try await spool.learn(known, of: a, upTo: 9)
        try await spool.doubt(a)
        try require(try await spool.unrecorded(limit: 9).map(\.entry.number), is: [1, 2, 3], "batches in doubt")
        try require(try await spool.log(a)?.learnt, is: 0, "how far the custody log was looked through")
        try await spool.learn([known[0]], of: a, upTo: 1)
        let waiting = try await spool.waiting(in: a, after: 3, bytes: 1 << 20) ?? []
        let restart = LogRestart(
            try await spool.log(a) ?? SpooledLog(a), waiting: waiting, from: 2,
            with: batches[1].events + waiting.map(\.event))
        try require(try await spool.restart(restart), is: true, "a restart")
        try require(try await spool.restart(restart), is: false, "a restart that another came before")
        let again = try await subject.reopen()
        try require(try await again.unrecorded(limit: 9), is: [], "batches that were opened again")
        let log = try await again.log(a)
        try require([log?.last, log?.batched, log?.batches], is: [3, 1, 1], "what is known of the log")
        try require(log?.waitingBytes, is: 14, "bytes that wait")
        try require(try await texts(again, a, after: 1), is: ["{\"n\":2}", "{\"n\":4}"], "events that wait again")
        try require(try await again.content(of: 2, in: a), is: nil, "the content of a batch that is no more")
        _ = try await close(again, a, 2)
        try require(try await again.log(a)?.batches, is: 2, "the next batch")
        try await checkRestartFromTheFirst(again)
    }

    private func checkRestartFromTheFirst(_ spool: any LogSpool) async throws {
        let b = try LogName("b")
        let old = Timestamp(seconds: 7)
        try await spool.adopt([LogEvent(number: 9, receivedAt: old, happenedAt: old, text: Array("{}".utf8))], in: b)
        let batch = try await close(spool, b, 1)
        try require(batch.events.map(\.number), is: [1], "the number of an adopted event")
        try require(batch.events.map(\.receivedAt), is: [old], "its time")
        let other = EventBatch(
            log: b, number: 1,
            events: [LogEvent(number: 1, receivedAt: Self.now, happenedAt: old, text: Array("{}".utf8))])
        let restart = LogRestart(
            try await spool.log(b) ?? SpooledLog(b), waiting: [], from: 1, with: batch.events,
            behind: [SpooledBatch(entry: other.entry(), seen: other.seen, closedAt: old)])
        _ = try await spool.append([try part("b", 5, "{\"n\":5}")], at: Self.now)
        try require(try await spool.restart(restart), is: true, "a restart from the first batch")
        try require(try await texts(spool, b, after: 1), is: ["{}", "{\"n\":5}"], "what was appended meanwhile")
    }

    private func checkTrimming(_ subject: PortUnderTest<any LogSpool>) async throws {
        let a = try LogName("a")
        for number in 1...3 {
            _ = try await subject.port.append([try part("a", UInt64(number), "{}", "{}")], at: Self.now)
            let batch = try await close(subject.port, a, 2)
            let known = SpooledBatch(entry: batch.entry(), seen: batch.seen, closedAt: Self.now)
            try await subject.port.learn([known], of: a, upTo: UInt64(number))
        }
        try await subject.port.trim(a, before: 4)
        let spool = try await subject.reopen()
        let found = try await spool.batches(for: LogQuery(a), after: 0, limit: 9)
        try require(found.batches.map(\.entry.number), is: [2, 3], "batches that are left")
        try require(try await spool.log(a)?.trimmedBefore, is: 4, "what was let go of")
        try require(try await spool.append([try part("a", 9, "{}")], at: Self.now), is: [7...7], "the next event")
    }
}
