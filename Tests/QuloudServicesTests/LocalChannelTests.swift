import QuloudCore
import QuloudServices
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.virtualTime, .timeLimit(.minutes(10))) struct LocalChannelTests {
    /// A holder whose answers wait for `release`, in a call that ignores cancellation.
    private struct Bench {
        let time = TestTime.virtual
        let release = Promise<Void>()
        let asked = Latest(0)
        let progress = Latest(Duration.zero)
        let channel: LocalChannel

        init() {
            channel = LocalChannel(
                to: .numbered(1), over: LocalQueues(member: .numbered(2), time: time), isDisk: true,
                answer: { [release, asked] _ in
                    asked.update { $0 += 1 }
                    await Task { try? await release.value() }.value
                    return [7]
                }, lastProgress: { [progress] in progress.value }, obstacle: { nil })
        }

        func ask(_ kind: QuestionKind = .prove, timeout: Int = 10) async -> (error: FabricError?, seconds: Int64) {
            let start = time.uptime
            var failure: FabricError?
            do throws(FabricError) {
                _ = try await channel.ask(.numbered(1), kind, timeout: .seconds(timeout)) { _ in [1] }
            } catch { failure = error }
            return (failure, (time.uptime - start).components.seconds)
        }
    }

    @Test func aStuckStoreCostsOneDeadlineAndOneTask() async throws {
        let bench = Bench()
        let first = await bench.ask()
        #expect(first.error?.kind == .timeout && first.seconds == 65)
        for _ in 0..<100 {
            let later = await bench.ask()
            #expect(later.error?.kind == .timeout && later.seconds == 0)
        }
        #expect(bench.asked.value == 1)

        bench.release.fulfil(.success(()))
        try await bench.time.sleep(for: .seconds(1))
        #expect(await bench.ask().error == nil)
    }

    @Test func aSlowStoreThatAdvancesIsWaitedFor() async throws {
        let bench = Bench()
        let reading = Task {
            for _ in 0..<20 {
                try await bench.time.sleep(for: .seconds(40))
                bench.progress.set(bench.time.uptime)
            }
            bench.release.fulfil(.success(()))
        }
        let outcome = await bench.ask()
        #expect(outcome.error == nil && outcome.seconds == 800)
        try await reading.value
    }

    @Test func aShortDownloadLeavesTimeToSpinUp() async throws {
        let bench = Bench()
        let short = await bench.ask(.retrieve, timeout: 8)
        #expect(short.error?.kind == .timeout && short.seconds == 8)
        let spinning = Task {
            try await bench.time.sleep(for: .seconds(25))
            bench.release.fulfil(.success(()))
        }
        #expect(await bench.ask(.retrieve, timeout: 60).error == nil)
        try await spinning.value
    }

    /// Bytes from a download or from joined pieces may be wrong, and only a hash keeps them out of the store.
    @Test(arguments: [false, true]) func aChunkIsHashedUnlessItJustWas(isHashed: Bool) async throws {
        let (holder, owner, mailbox) = (NodeID.numbered(1), NodeID.numbered(2), MailboxID.numbered(3))
        let queues = LocalQueues(member: owner, time: TestTime.virtual)
        let channel = LocalChannel(
            to: holder, over: queues, isDisk: true, answer: { _ in nil }, lastProgress: { .zero }, obstacle: { nil })
        let bytes = testBytes(5000)
        let (right, wrong) = (SealedChunk.id(of: bytes), ChunkID.numbered(4))
        let chunks = [right, wrong].map { Offer.Chunk($0, sealed: bytes, isHashed: isHashed) }
        channel.open(mailbox, limits: [])
        let ticket = Ticket(address: .node(holder), chunk: right, request: [1])
        _ = try await channel.offer([Offer(ticket, chunks: chunks)], in: mailbox)
        let verdicts = chunks.map { queues.fetchChecked($0.id, from: Postbox(owner, mailbox)) { $1 } }
        #expect(verdicts == [true, isHashed])
    }

    @Test func aCancelledRequestReturnsAtOnce() async throws {
        let bench = Bench()
        let asking = Task { await bench.ask() }
        try await bench.time.sleep(for: .seconds(2))
        asking.cancel()
        let outcome = await asking.value
        #expect(outcome.error?.kind == .failed && outcome.seconds <= 2)
        bench.release.fulfil(.success(()))
    }
}
