import QuloudCore
import QuloudRuntime
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@testable import QuloudServices

@Suite(.virtualTime) struct NotifierTests {
    /// Takes messages, or hangs for ever.
    private final class Channel: MessageChannel {
        private let log = Mutex<[String]>([])
        var taken: [String] { log.withLock { $0 } }
        let hangs: Bool
        init(hangs: Bool = false) { self.hangs = hangs }

        func deliver(_ message: HookMessage) async throws {
            if hangs { try await TestTime.pause(for: .seconds(3600)) }
            if message.text == "unacceptable" { throw MessageRefused(Failure(.failed, "status 400")) }
            log.withLock { $0.append("\(message.event) \(message.finding ?? "")") }
        }

        func beat(isWell: Bool, text: String) async throws {
            log.withLock { $0.append(isWell ? "well" : "ill: \(text)") }
        }
    }

    private final class Kept: Sendable {
        let memories = Mutex<Notifier.Memories>([:])
    }

    private func notifier(
        _ hooks: [Hook], _ time: ManualTime, _ kept: Kept, _ journal: EventJournal = EventJournal(),
        _ findings: @escaping @Sendable () -> [Finding]
    ) -> Notifier {
        Notifier(
            hooks, host: "nas", time: time, entropy: SeededEntropy(seed: 1), journal: journal,
            logger: Logger.silent.recording(journal.record), board: HookBoard(),
            memories: kept.memories.withLock { $0 }, look: { Notifier.Look(findings()) }
        ) { memories in
            kept.memories.withLock { $0 = memories() }
        }
    }

    private func rule(_ words: String...) throws -> TellRule {
        try #require(TellRule(on: words, after: .zero, remind: .seconds(86_400)))
    }

    /// Runs it until something has come to pass, by a clock that hurries.
    private func run(_ notifier: Notifier, _ time: ManualTime, until condition: () -> Bool) async throws {
        let task = Task { await notifier.run() }
        defer { task.cancel() }
        for _ in 0..<2000 where !condition() {
            time.advance(by: .seconds(1))
            try await TestTime.pause(for: .milliseconds(1))
        }
        task.cancel()
        await task.value
        let isMet = condition()
        #expect(isMet)
    }

    @Test(.timeLimit(.minutes(10))) func whoHangsHoldsUpNobodyAndARestartRepeatsNothing() async throws {
        let (time, kept, journal) = (ManualTime(), Kept(), EventJournal())
        let (good, stuck, health) = (Channel(), Channel(hangs: true), Channel())
        let hooks = [
            Hook(name: "stuck", rule: try rule("attention"), channel: stuck),
            Hook(name: "good", rule: try rule("attention", "recovered", "backup.finished"), channel: good),
            Hook(name: "health", rule: try rule("attention"), heartbeat: .seconds(300), channel: health),
        ]
        let full = Finding(.attention, .diskFull, "the disk is full")
        try await run(notifier(hooks, time, kept, journal) { [full] }, time) {
            !good.taken.isEmpty && health.taken.count > 1
        }
        #expect(good.taken == ["finding.began disk_full"])
        #expect(health.taken.last == "ill: the disk is full")
        #expect(journal.newest(.findingBegan)?[.finding]?.text == "disk_full")

        // Another process, to which the same is still so, and then is not; and a backup was made meanwhile.
        let done = Logger.silent.recording(journal.record)
        done.tell(.backupFinished, "done", [.set: "mail"])
        try await run(notifier(hooks, time, kept, journal) { [full] }, time) { good.taken.count > 1 }
        try await run(notifier(hooks, time, kept, journal) { [] }, time) {
            good.taken.count > 2 && health.taken.last == "well"
        }
        #expect(
            good.taken == ["finding.began disk_full", "backup.finished ", "finding.ended disk_full"])
        #expect(stuck.taken.isEmpty)
    }

    @Test(.timeLimit(.minutes(10))) func aRefusedMessageHoldsUpNoOther() async throws {
        let (time, channel) = (ManualTime(), Channel())
        let hook = Hook(name: "hook", rule: try rule("attention"), channel: channel)
        let findings = [Finding(.attention, .brokerAway, "unacceptable"), Finding(.attention, .diskFull, "full")]
        try await run(notifier([hook], time, Kept()) { findings }, time) { !channel.taken.isEmpty }
        #expect(channel.taken == ["finding.began disk_full"])
    }

    /// What a node cannot say of itself it does not say.
    @Test(.timeLimit(.minutes(10))) func aNodeThatCannotBeLookedAtIsNotWell() async throws {
        let (time, health) = (ManualTime(), Channel())
        let hook = Hook(name: "health", rule: try rule("attention"), heartbeat: .seconds(60), channel: health)
        let notifier = Notifier(
            [hook], host: "nas", time: time, entropy: SeededEntropy(seed: 1), journal: EventJournal(), logger: .silent,
            board: HookBoard(), memories: [:], look: { throw Failure(.failed, "it hangs") }
        ) { _ in }
        let task = Task { await notifier.run() }
        for _ in 0..<200 {
            time.advance(by: .seconds(5))
            try await TestTime.pause(for: .milliseconds(1))
        }
        task.cancel()
        await task.value
        #expect(health.taken.isEmpty)
    }
}
