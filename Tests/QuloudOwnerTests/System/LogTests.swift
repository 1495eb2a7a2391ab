import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudEventLogs

extension SystemTests {
    /// Event logs, from the first event to a machine that was lost.
    @Suite struct LogTests {
        private struct Logger {
            let owner: TestOwner
            var spool = InMemoryLogSpool()
            let name: LogName

            init(_ owner: TestOwner, _ name: String = "house") throws {
                (self.owner, self.name) = (owner, try LogName(name))
            }

            func append(_ texts: [String], at moment: Timestamp? = nil) async throws {
                let part = LogPart(
                    log: name, key: .random(in: 1 ... .max), texts: try texts.map { try EventText($0.utf8) })
                _ = try await spool.append([part], at: moment ?? owner.context.time.now)
            }

            func keep(_ rules: LogRules = LogRules()) async throws -> Int {
                try await LogKeeper(owner.context, spool, rules).run(only: [name])
            }

            func events(_ edit: (inout LogQuery) -> Void = { _ in }) async throws -> [String] {
                var (query, after, found) = (LogQuery(name), UInt64(0), [String]())
                edit(&query)
                while true {
                    let page = try await LogReader(owner.context, spool).page(
                        query, after: after, limit: 7)
                    found += page.events.map { String(decoding: $0.text, as: UTF8.self) }
                    guard !page.isEnd else { return found }
                    after = page.upTo
                }
            }

            func verify() async throws -> LogVerifier.Result {
                try await LogVerifier(owner.context, spool).run(name)
            }
        }

        private func texts(_ numbers: ClosedRange<Int>) -> [String] {
            numbers.map { "{\"n\":\($0),\"even\":\($0 % 2 == 0),\"ts\":\(1_600_000_000 + $0 * 60)}" }
        }

        @Test func eventsGoToHoldersAndComeBack() async throws {
            try await World.with(holders: 3) { world, _ in
                let log = try Logger(try world.owner())
                try await log.append(texts(1...30))
                var rules = LogRules()
                rules.bytes = 32 << 10
                #expect(try await log.keep(rules) == 1)
                try await log.append(texts(31...40))
                #expect(try await log.events() == texts(1...40))
                #expect(try await log.events { $0.fields = [LogField("n".utf8, "12".utf8)] } == texts(12...12))
                let span = try await log.events {
                    $0.from = Timestamp(seconds: 1_600_000_000 + 600)
                    $0.to = Timestamp(seconds: 1_600_000_000 + 2100)
                }
                #expect(span == texts(10...34))
                // Nothing here any more.
                #expect(try await log.keep() == 1)
                try await log.spool.shrink(to: 0, closedBefore: Timestamp(seconds: 0))
                #expect(try await log.events() == texts(1...40))
                let result = try await log.verify()
                #expect(result.damages == [] && result.events == 40 && result.batches == 2 && result.fetched == 2)
                #expect(try await log.keep() == 0, "nothing waits")
            }
        }

        @Test func theWordsBringLogsBack() async throws {
            try await World.with(holders: 3) { world, _ in
                let log = try Logger(try world.owner())
                try await log.append(texts(1...25))
                _ = try await log.keep()
                try await log.append(texts(26...27))
                let again = try Logger(try world.owner(1))
                _ = try await again.owner.recover()
                try await LogKeeper(again.owner.context, again.spool, LogRules()).learn()
                #expect(try await again.events() == texts(1...25))
                try await again.append(["{\"new\":1}"])
                #expect(try await again.keep() == 1)
                #expect(try await again.events() == texts(1...25) + ["{\"new\":1}"])
                #expect(try await again.verify().damages == [])
            }
        }

        /// A recovery may find an older head than the one that named them.
        @Test func whatTheHistoryLacksIsSentAgain() async throws {
            let spool = InMemoryLogSpool()
            try await World.with(holders: 3) { world, _ in
                var log = try Logger(try world.owner())
                log.spool = spool
                try await log.append(texts(1...20))
                #expect(try await log.keep() == 1)
                try await log.append(texts(21...22))
            }
            // Other holders, and a history that never was there.
            try await World.with(holders: 3) { world, _ in
                var log = try Logger(try world.owner())
                log.spool = spool
                #expect(try await log.keep() == 2)
                let damages = try await log.verify().damages
                #expect(damages == [], "\(damages)")
                try await spool.shrink(to: 0, closedBefore: Timestamp(seconds: 0))
                #expect(try await log.events() == texts(1...22))
            }
        }

        /// An old image of the machine has events that went to holders since, and others that nobody else has.
        @Test func anOldSpoolGivesWayToTheHistory() async throws {
            try await World.with(holders: 3) { world, holders in
                let log = try Logger(try world.owner())
                let moment = world.time.now
                try await log.append(texts(1...3), at: moment)
                #expect(try await log.keep() == 1)
                var old = try Logger(log.owner)
                old.spool = InMemoryLogSpool()
                try await old.append(texts(1...1) + ["{\"only\":\"here\"}"], at: moment)
                // Without holders nobody can tell which of them the history has.
                for holder in holders { holder.connection.setCut(true) }
                try? await LogKeeper(old.owner.context, old.spool, LogRules()).learn()
                for holder in holders { holder.connection.setCut(false) }
                #expect(try await old.keep() == 1)
                #expect(try await old.events() == texts(1...3) + ["{\"only\":\"here\"}"])
                // The same, but for a batch that was closed before anybody could know.
                old.spool = InMemoryLogSpool()
                try await old.append(["{\"closed\":1}", "{\"waits\":1}"])
                let waiting = try await old.spool.waiting(in: old.name, after: 0, bytes: .max) ?? []
                let batch = EventBatch(log: old.name, number: 1, events: waiting.prefix(1).map(\.event))
                try await old.spool.close(
                    SpooledBatch(entry: batch.entry(), seen: batch.seen, closedAt: world.time.now),
                    content: BatchReader.packed(batch))
                #expect(try await old.keep() == 1)
                let all = texts(1...3) + ["{\"only\":\"here\"}", "{\"closed\":1}", "{\"waits\":1}"]
                #expect(try await old.events() == all)
                #expect(try await old.verify().damages == [])
            }
        }

        /// Two machines wrote to one log. Whichever goes on, with its spool or without, has each event once.
        @Test(arguments: [false, true])
        func aForkedLogIsJoined(keepsSpool: Bool) async throws {
            try await World.with(holders: 3) { world, _ in
                let (one, moment) = (try Logger(try world.owner()), world.time.now)
                try await one.append(["{}"], at: moment)
                _ = try await one.keep()
                var other = try Logger(try world.owner(catalog: one.owner.catalog.copy()))
                _ = try await other.keep()
                for part in [texts(1...2), texts(3...4), texts(5...6)] {
                    try await one.append(part, at: moment)
                    _ = try await one.keep()
                }
                // Holders take its batches, and refuse its heads.
                for part in [texts(1...1) + ["{}"], ["{}"] + texts(7...8)] {
                    try await other.append(part, at: moment)
                    _ = try? await other.keep()
                }
                _ = try await other.owner.recover()
                _ = try await HistoryWriter(other.owner.context).write(.keep)
                let strays = try await other.owner.catalog.strays().flatMap(\.chunks).map(\.id)
                _ = try await other.owner.prune()
                #expect(try await other.owner.catalog.chunks(strays).count == 2)
                let forked = other.spool
                if !keepsSpool { other.spool = InMemoryLogSpool() }
                #expect(try await LogKeeper(other.owner.context, other.spool, LogRules()).isDue())
                _ = try await other.keep()
                let all = ["{}"] + texts(1...6) + ["{}", "{}"] + texts(7...8)
                #expect(try await other.events() == all)
                #expect(try await other.verify().damages == [])
                #expect(try await other.owner.catalog.strays() == [])
                // The spool that made the strays finds its events under their new numbers.
                other.spool = forked
                #expect(try await other.keep() == 0)
                #expect(try await other.events() == all)
            }
        }

        @Test func whatAnotherBranchLetGoOfHidesNothing() async throws {
            try await World.with(holders: 3) { world, _ in
                let one = try Logger(try world.owner())
                try await one.append(texts(1...2))
                _ = try await one.keep()
                let other = try Logger(try world.owner(catalog: one.owner.catalog.copy()))
                _ = try await other.keep()
                for number in 3...5 {
                    try await one.append(texts(number...number))
                    _ = try await one.keep()
                }
                try await other.append(texts(11...30))
                _ = try? await other.keep()
                let keeper = LogKeeper(other.owner.context, other.spool, LogRules())
                try? await keeper.trim(other.name, before: world.time.now.advanced(by: .seconds(60)))
                try await other.append(texts(6...6))
                #expect(try await other.events() == texts(6...6))
                _ = try await other.owner.recover()
                _ = try await other.keep()
                #expect(try await other.events() == texts(1...6) + texts(11...30))
                #expect(try await other.verify().damages == [])
            }
        }

        @Test func aBatchThatIsNamedTwiceCountsOnce() async throws {
            try await World.with(holders: 3) { world, _ in
                let log = try Logger(try world.owner())
                try await log.append(texts(1...3))
                _ = try await log.keep()
                let batch = try #require(try await log.spool.batch(with: 1, in: log.name)).entry
                let again = [1, 2].map { CustodyEntry(.logBatch(batch), at: Timestamp(seconds: $0)) }
                try await log.owner.catalog.propose(again)
                try await log.append(texts(4...5))
                _ = try await log.keep()
                let told = try await log.owner.catalog.entries(.logBatch, about: "house")
                #expect(told.count == 3 && told[1] == again[1], "of those that wait together, the last")
                let result = try await log.verify()
                #expect(result.damages == [] && result.events == 5)
            }
        }

        @Test func whatHoldersHaveOutlivesPruning() async throws {
            try await World.with(holders: 3) { world, _ in
                let log = try Logger(try world.owner())
                try await log.append(texts(1...10))
                _ = try await log.keep()
                log.owner.tree.write("/home/file", testBytes(300_000))
                let snapshot = try await log.owner.backup().snapshot
                try await log.owner.forget(snapshot)
                _ = try await log.owner.prune()
                _ = try await log.owner.release()
                try await log.spool.shrink(to: 0, closedBefore: Timestamp(seconds: 0))
                #expect(try await log.events() == texts(1...10))
                // Until they are let go.
                try await log.append(texts(11...12))
                _ = try await log.keep()
                let keeper = LogKeeper(log.owner.context, log.spool, LogRules())
                try await keeper.trim(log.name, before: log.owner.context.time.now)
                #expect(try await log.events() == [])
                try await log.spool.doubt(log.name)
                try await keeper.learn()
                #expect(try await log.events() == [], "what was let go of does not come back")
                #expect(try await log.owner.prune().chunks > 0)
                #expect(try await log.verify().damages == [])
                try await log.append(texts(13...13))
                #expect(try await log.events() == texts(13...13))
            }
        }

        @Test func anInterruptedStepIsRepeatedWithoutATrace() async throws {
            try await World.with(holders: 3) { world, _ in
                let log = try Logger(try world.owner())
                for round in 1...6 {
                    try await log.append(texts(round * 10 - 9...round * 10))
                    let sent = world.crossings.value.count
                    let step = Task { try await log.keep() }
                    while world.crossings.value.count < sent + round * 5, !step.isCancelled {
                        if try await log.spool.unrecorded(limit: 1).isEmpty,
                            try await log.spool.log(log.name)?.waiting == 0
                        {
                            break
                        }
                        try? await TestTime.pause()
                    }
                    step.cancel()
                    _ = await step.result
                    #expect(try await log.events() == texts(1...round * 10))
                }
                _ = try await log.keep()
                let result = try await log.verify()
                #expect(result.damages == [] && result.events == 60 && result.waiting == 0)
            }
        }

        @Test func changesAreNamedExactly() async throws {
            try await World.with(holders: 3) { world, _ in
                var log = try Logger(try world.owner())
                try await log.append(texts(1...10))
                _ = try await log.keep()
                let batch = try #require(try await log.spool.batch(with: 5, in: log.name))
                let content = try #require(try await log.spool.content(of: 1, in: log.name))
                let whole = try EventBatch(encoded: try BatchReader.unpacked(content))
                var events = whole.events
                var text = events[4].text
                text[5] = UInt8(ascii: "9")
                events[4] = LogEvent(
                    number: 5, receivedAt: events[4].receivedAt, happenedAt: events[4].happenedAt, text: text)
                // A spool that somebody has changed.
                log.spool = InMemoryLogSpool()
                try await log.append(texts(1...10))
                let wrong = EventBatch(log: log.name, number: 1, events: events)
                try await log.spool.close(batch, content: try BatchReader.packed(wrong))
                try await LogKeeper(log.owner.context, log.spool, LogRules()).learn()
                let expected = LogDamage(log: "house", events: 1...10, batch: 1, kind: .event(5, byte: 5))
                #expect(try await log.verify().damages == [expected])
                #expect(try await log.events() == texts(1...10), "queries show what holders have")
            }
        }

        @Test func eachKindOfDamageHasItsOwnError() async throws {
            try await World.with(holders: 3) { world, holders in
                var log = try Logger(try world.owner())
                func kinds() async throws -> [LogDamage.Kind] { try await log.verify().damages.map(\.kind) }
                func learn() async throws { try await LogKeeper(log.owner.context, log.spool, LogRules()).learn() }
                try await log.append(texts(1...10))
                _ = try await log.keep()
                let batch = try #require(try await log.spool.batch(with: 1, in: log.name))
                log.spool = InMemoryLogSpool()
                try await log.append(texts(1...10))
                #expect(try await kinds() == [.unlisted])
                try await log.spool.close(batch, content: [1, 2, 3])
                #expect(try await kinds() == [.copy, .batch(.spool)])
                try await learn()
                #expect(try await kinds() == [.copy])
                try await log.spool.shrink(to: 0, closedBefore: Timestamp(seconds: 0))
                let wrong = LogBatch(
                    name: "house", number: 3, events: 21...30, times: batch.entry.times, root: SHA256.hash([1]),
                    chunks: batch.entry.chunks)
                try await LogKeeper(log.owner.context, log.spool, LogRules()).write([
                    CustodyEntry(.logBatch(wrong), at: world.time.now)
                ])
                #expect(try await kinds() == [.gap(expected: 11), .batch(.holders)])
                for holder in holders { try await holder.deleteBlobs() }
                #expect(try await kinds() == [.gap(expected: 11), .lost, .lost])
            }
        }

        @Test func batchesAreHealed() async throws {
            try await World.with(holders: 3) { world, holders in
                let log = try Logger(try world.owner())
                try await log.append(texts(1...10))
                _ = try await log.keep()
                try await log.spool.shrink(to: 0, closedBefore: Timestamp(seconds: 0))
                try await holders[0].deleteBlobs()
                _ = try await log.owner.audit()
                _ = try await world.join(6)
                #expect(try await log.owner.heal().stillBelow == 0)
                for holder in holders[1...] { try await holder.deleteBlobs() }
                #expect(try await log.events() == texts(1...10))
            }
        }

        @Test func anEventIsProvedToStrangers() async throws {
            try await World.with(holders: 3) { world, _ in
                let log = try Logger(try world.owner())
                try await log.append(texts(1...9))
                _ = try await log.keep()
                try await log.append(texts(10...14))
                let context = log.owner.context
                await #expect(throws: LogError.waits(12, in: log.name)) {
                    try await EventProof(of: 12, in: log.name, context, log.spool)
                }
                await #expect(throws: LogError.missing(15, in: log.name)) {
                    try await EventProof(of: 15, in: log.name, context, log.spool)
                }
                _ = try await log.keep()
                for number in [1, 9, 12] as [UInt64] {
                    let proof = try await EventProof(of: number, in: log.name, context, log.spool)
                    let text = Array(proof.text.utf8)
                    let read = try EventProof(parsing: text)
                    #expect(read == proof)
                    let proven = try read.check(by: context.keys.headKey)
                    #expect(proven.event.text == Array(texts(Int(number)...Int(number))[0].utf8))
                    #expect(proven.log == "house")
                    #expect(throws: EventProofError.owner(context.keys.headKey)) {
                        try read.check(by: HeadKey(SHA256.hash([1])))
                    }
                    for place in text.indices {
                        var wrong = text
                        wrong[place] ^= 1
                        let proven = try? EventProof(parsing: wrong).check(by: context.keys.headKey)
                        #expect(proven == nil || proven?.event == proof.event, "byte \(place)")
                    }
                }
            }
        }

        @Test func appendsAtTheSameTimeShareATransaction() async throws {
            let spool = InMemoryLogSpool()
            let appender = LogAppender(spool, TestTime.virtual)
            let name = try LogName("a")
            let numbers = try await withThrowingTaskGroup(of: ClosedRange<UInt64>.self) { group in
                for key in 1...200 as ClosedRange<UInt64> {
                    group.addTask {
                        let texts = try (0..<key % 3 + 1).map { _ in try EventText("{}".utf8) }
                        return try await appender.append(LogPart(log: name, key: key, texts: texts))
                    }
                }
                var all: [ClosedRange<UInt64>] = []
                for try await range in group { all.append(range) }
                return all
            }
            let all = numbers.flatMap { Array($0) }.sorted()
            #expect(all == Array(1...UInt64(all.count)))
            #expect(try await spool.log(name)?.last == UInt64(all.count))
        }
    }
}
