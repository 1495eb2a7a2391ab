import QuloudCore
import QuloudRuntime

/// Messages that are to be delivered, in their order, again and again until they are. A message that the
/// receiver refuses waits on its own, and lets later ones pass.
package struct Outbox: Codable, Sendable, Equatable {
    private(set) package var messages: [HookMessage] = []
    private(set) package var failures = 0
    /// Since when nothing gets through, and why.
    private(set) package var failingSince: Int64?
    private(set) package var problem: String?
    private var nextTry: Int64 = 0
    /// By message id. Optional, because older versions did not store it.
    private var refusals: [String: Refusal]?

    private struct Refusal: Codable, Equatable {
        var count = 0
        var nextTry: Int64 = 0
        /// Another message was accepted meanwhile, so the fault lies with this one.
        var isOvertaken = false
    }

    private static let messagesMax = 100
    private static let refusalsMax = 5
    private static let longestPause: Int64 = 3_600_000

    /// What stood in the way may be gone.
    mutating func restarted() {
        nextTry = 0
        updateRefusals { $0.nextTry = 0 }
    }

    /// What began and ended while nothing got through is not worth a word any more, and of several reminders one is enough.
    mutating func add(_ message: HookMessage) {
        defer { updateRefusals { _ in } }
        let earlier = messages.filter { $0.subject != nil && $0.subject == message.subject }
        if message.isOver, earlier.contains(where: { $0.event == NodeEvent.findingBegan.rawValue }) {
            messages.removeAll { $0.subject == message.subject }
            return
        }
        if message.isReminder, !earlier.isEmpty { return }
        if message.isOver { messages.removeAll { $0.isReminder && $0.subject == message.subject } }
        messages.append(message)
        if messages.count > Self.messagesMax { messages.removeFirst(messages.count - Self.messagesMax) }
    }

    /// The next one, when it is time for it.
    func due(at now: Int64) -> HookMessage? {
        guard Self.hasCome(nextTry, at: now) else { return nil }
        return messages.first { Self.hasCome(refusals?[$0.id]?.nextTry ?? 0, at: now) }
    }

    mutating func delivered(_ id: String) {
        if let index = messages.firstIndex(where: { $0.id == id }) {
            // An older message about the same finding would now report a state that has passed.
            let subject = messages[index].subject
            messages = messages[..<index].filter { subject == nil || $0.subject != subject } + messages[(index + 1)...]
        }
        updateRefusals { $0.isOvertaken = true }
        (failures, nextTry) = (0, 0)
        if refusals == nil { (failingSince, problem) = (nil, nil) }
    }

    /// The receiver takes no messages at all.
    mutating func failed(_ why: String, at now: Int64) {
        nextTry = now + Self.pause(after: failures)
        failures += 1
        failingSince = failingSince ?? now
        problem = why
    }

    /// The receiver refused this message, and may take others.
    /// - Returns: true if the message is dropped: it was refused again and again, although another was accepted.
    mutating func refused(_ id: String, _ why: String, at now: Int64) -> Bool {
        var refusal = refusals?[id] ?? Refusal()
        refusal.nextTry = now + Self.pause(after: refusal.count)
        refusal.count += 1
        let isDropped = refusal.isOvertaken && refusal.count >= Self.refusalsMax
        if isDropped { messages.removeAll { $0.id == id } }
        refusals = (refusals ?? [:]).merging([id: refusal]) { $1 }
        updateRefusals { _ in }
        (failingSince, problem) = isDropped && refusals == nil ? (nil, nil) : (failingSince ?? now, why)
        return isDropped
    }

    /// Changes the refusals of the messages that still wait, and forgets the others.
    private mutating func updateRefusals(_ change: (inout Refusal) -> Void) {
        var kept: [String: Refusal] = [:]
        for message in messages {
            guard var refusal = refusals?[message.id] else { continue }
            change(&refusal)
            kept[message.id] = refusal
        }
        refusals = kept.isEmpty ? nil : kept
    }

    private static func pause(after failures: Int) -> Int64 {
        Backoff(.seconds(30), upTo: .milliseconds(longestPause)).pause(after: failures + 1).wholeMilliseconds
    }

    /// A clock that was set back must not hold anything up for longer than a pause lasts.
    private static func hasCome(_ time: Int64, at now: Int64) -> Bool { now >= time || time - now > longestPause }
}
