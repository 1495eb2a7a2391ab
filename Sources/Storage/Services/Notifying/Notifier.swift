import QuloudCore
import QuloudRuntime
import QuloudSystem
import Synchronization

/// Looks at the node once a minute, and tells whoever wants to know: the journal, and every `[[notify]]`. What is said when, `FindingWatch`
/// decides; each hook is served by itself, so that one that hangs holds up nobody.
package final class Notifier: Sendable {
    /// What is found now, and of what that cannot be said.
    package struct Look: Sendable {
        package var findings: [Finding]
        package var undecided: Set<Finding.Name>
        package init(_ findings: [Finding], undecided: Set<Finding.Name> = []) {
            (self.findings, self.undecided) = (findings, undecided)
        }
    }
    /// What is kept across restarts, by the names of the hooks.
    package typealias Memories = [String: HookMemory]
    /// Writes down what it is given then, one call after the other, and returns once that is durable. A failure is its own matter.
    package typealias Save = @Sendable (@escaping @Sendable () -> Memories) async -> Void

    private struct State {
        var memories: Memories
        var lookedAt: Duration?
    }
    private let hooks: [Hook]
    private let host: String
    private let time: any TimeSource
    private let entropy: any Entropy
    private let journal: EventJournal
    private let logger: Logger
    private let look: @Sendable () async throws -> Look
    private let board: HookBoard
    private let save: Save
    private let state: Mutex<State>

    /// Under this name the journal's own memory is kept: no hook can be called so.
    private static let journalName = ""
    /// More often than once a minute only for whoever wants to know it sooner.
    private var every: Duration { max(Self.pause, min(.seconds(60), hooks.map(\.rule.after).min() ?? .seconds(60))) }
    private static let pause: Duration = .seconds(5)
    /// What the journal is told of, and how soon.
    private static let journalRule = {
        var rule = TellRule()
        (rule.severities, rule.after, rule.remind) = ([.attention, .loss], .seconds(60), .zero)
        return rule
    }()

    /// - Parameters:
    ///   - memories: from before the restart.
    ///   - board: shows which hooks do not get through.
    package init(
        _ hooks: [Hook], host: String, time: any TimeSource, entropy: any Entropy, journal: EventJournal,
        logger: Logger, board: HookBoard, memories: Memories, look: @escaping @Sendable () async throws -> Look,
        save: @escaping Save
    ) {
        (self.hooks, self.host, self.time, self.entropy) = (hooks, host, time, entropy)
        (self.journal, self.logger, self.look, self.save) = (journal, logger, look, save)
        self.board = board
        let names = Set(hooks.map(\.name) + [Self.journalName])
        var kept = memories.filter { names.contains($0.key) }
        for name in names { kept[name, default: HookMemory()].restarted() }
        state = Mutex(State(memories: kept))
        board.begin(kept)
    }

    /// Runs until cancelled.
    package func run() async {
        await withTaskGroup(of: Void.self) { group in
            group.addTask { await self.watch() }
            for hook in hooks { group.addTask { await self.serve(hook) } }
        }
    }

    private func watch() async {
        while !Task.isCancelled {
            let start = time.uptime
            // A node with much in it takes longer to look at: a small part of its time. But one look that stalled must not blind it.
            var pause = Self.pause
            if let look = try? await look() {
                await step(look)
                pause = min(max(every, (time.uptime - start) * 100), every * 5)
            }
            do { try await time.sleep(for: pause) } catch { return }
        }
    }

    /// What is to be said is kept before anybody is told: else a restart would say it again, or never.
    func step(_ look: Look) async {
        let now = time.now.milliseconds
        let newest = journal.newest(1).first?.number ?? 0
        let (words, hasChanged) = state.withLock { state in
            let before = state.memories
            state.lookedAt = time.uptime
            for hook in hooks {
                var memory = state.memories[hook.name] ?? HookMemory()
                memory.step(
                    look.findings, undecided: look.undecided,
                    events: journal.newest(JournalRule.eventsMax, after: memory.seen ?? newest), newest: newest,
                    at: now,
                    by: hook.rule, on: host, id: newID)
                state.memories[hook.name] = memory
            }
            let words =
                state.memories[Self.journalName]?.watch.step(
                    look.findings, undecided: look.undecided, at: now, by: Self.journalRule) ?? []
            return (words, state.memories != before)
        }
        if hasChanged { await keep() }
        for word in words { record(word, at: now) }
    }

    private func record(_ word: FindingWatch.Word, at now: Int64) {
        let finding = word.finding
        let (name, about, severity): (JSONValue, JSONValue, JSONValue) = (
            .string(finding.name?.rawValue ?? finding.subject), .string(finding.about), .string("\(finding.severity)")
        )
        if word.kind == .ended {
            logger.tell(
                .findingEnded, "resolved: \(finding.text)",
                [
                    .finding: name, .subject: about, .severity: severity,
                    .seconds: .integer(Int((now - word.since) / 1000)),
                ])
        } else {
            logger.tell(
                .findingBegan, finding.text, [.finding: name, .subject: about, .severity: severity],
                as: finding.severity == .loss ? .error : nil)
        }
    }

    private func newID() -> String { String(entropy.uint64(), radix: 16) }

    // MARK: One hook

    private func serve(_ hook: Hook) async {
        var (beatAt, wasWell) = (time.uptime, true)
        while !Task.isCancelled {
            if let every = hook.heartbeat {
                let isWell = state.withLock { $0.memories[hook.name]?.watch.worst ?? .good } < .attention
                if time.uptime >= beatAt || isWell != wasWell, await beat(hook, isWell: isWell) {
                    (beatAt, wasWell) = (time.uptime + every, isWell)
                }
            } else if let message = state.withLock({ $0.memories[hook.name]?.outbox.due(at: time.now.milliseconds) }) {
                // `step` may not have kept it yet: after a restart it would come again under another id.
                await keep()
                await deliver(message, by: hook)
                continue
            }
            do { try await time.sleep(for: Self.pause) } catch { return }
        }
    }

    private func deliver(_ message: HookMessage, by hook: Hook) async {
        do {
            try await hook.channel.deliver(message)
            await change(hook) { $0.outbox.delivered(message.id) }
            logger.tell(
                .messageSent, "sent a notification (\(message.finding ?? message.event)) to \(hook.name)",
                [.hook: .string(hook.name)])
        } catch let refusal as MessageRefused where !Task.isCancelled {
            await refused(message, by: hook, refusal.failure.message)
        } catch {
            await failed(hook, error)
        }
    }

    private func refused(_ message: HookMessage, by hook: Hook, _ reason: String) async {
        var (isFirst, isDropped) = (false, false)
        await change(hook) {
            isFirst = $0.outbox.problem != reason
            isDropped = $0.outbox.refused(message.id, reason, at: time.now.milliseconds)
        }
        guard isFirst || isDropped else { return }
        let outcome = isDropped ? "repeatedly, so it was dropped" : "and it will be sent again"
        logger.tell(
            .messageFailed, "\(hook.name) rejected a notification (\(message.finding ?? message.event)) \(outcome)",
            [.hook: .string(hook.name), .error: .string(reason)])
    }

    /// Only a node that was looked at not long ago may say that it is well. False when there was nothing to say.
    private func beat(_ hook: Hook, isWell: Bool) async -> Bool {
        guard let lookedAt = state.withLock(\.lookedAt), time.uptime - lookedAt < .seconds(900) else { return false }
        let text = state.withLock { $0.memories[hook.name]?.watch.text ?? "" }
        do {
            try await hook.channel.beat(isWell: isWell, text: text)
            if state.withLock({ $0.memories[hook.name]?.outbox.failingSince != nil }) {
                await change(hook) { $0.outbox.delivered("") }
            }
        } catch {
            await failed(hook, error)
        }
        return true
    }

    private func failed(_ hook: Hook, _ error: any Error) async {
        // A node that stops breaks it off: that says nothing of the hook.
        guard !Task.isCancelled else { return }
        let failure = Failure(explaining: error)
        let isFirst = state.withLock { $0.memories[hook.name]?.outbox.problem != failure.message }
        await change(hook) { $0.outbox.failed(failure.message, at: time.now.milliseconds) }
        guard isFirst else { return }
        logger.tell(
            .messageFailed, "cannot deliver notifications to \(hook.name) yet",
            [.hook: .string(hook.name), .error: .string(failure.message)])
    }

    private func change(_ hook: Hook, _ change: (inout HookMemory) -> Void) async {
        let outbox = state.withLock { state in
            change(&state.memories[hook.name, default: HookMemory()])
            return state.memories[hook.name]?.outbox
        }
        board.show(hook.name, outbox)
        await keep()
    }

    private func keep() async { await save { self.state.withLock { $0.memories } } }
}
