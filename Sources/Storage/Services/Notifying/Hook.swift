import QuloudCore

/// A `[[notify]]`: what it wants to be told, and how that gets there.
package struct Hook: Sendable {
    package let name: String
    package let rule: TellRule
    /// Tells somebody outside every so often that all is well, instead of messages; nil for those.
    package var heartbeat: Duration?
    package let channel: any MessageChannel

    package init(name: String, rule: TellRule, heartbeat: Duration? = nil, channel: any MessageChannel) {
        (self.name, self.rule, self.heartbeat, self.channel) = (name, rule, heartbeat, channel)
    }
}

/// Gets messages to where they are to be read.
package protocol MessageChannel: Sendable {
    /// Returns when whoever is to pass it on has taken it; bounded in time.
    /// - Throws: `Failure`, without any secret. It is tried again later. `MessageRefused` if the fault may
    ///   lie with this message.
    func deliver(_ message: HookMessage) async throws

    /// Tells that all is well, or that something is wrong: only for hooks with a heartbeat.
    func beat(isWell: Bool, text: String) async throws
}

/// The receiver was reached and rejected one message. It may accept others.
package struct MessageRefused: ExplainedError {
    package let failure: Failure

    package init(_ failure: Failure) { self.failure = failure }
}

/// What one hook knows of the past.
package struct HookMemory: Codable, Sendable, Equatable {
    var watch = FindingWatch()
    var outbox = Outbox()
    /// The last event of the journal that it has seen; nil before its first look.
    var seen: Int64?

    mutating func restarted() {
        watch.restarted()
        outbox.restarted()
    }

    /// - Parameter events: those of the journal after `seen`, the newest first.
    mutating func step(
        _ findings: [Finding], undecided: Set<Finding.Name>, events: [JournalEvent], newest: Int64, at now: Int64,
        by rule: TellRule, on host: String, id: () -> String
    ) {
        // What happened before somebody asked for it is no news.
        if seen != nil {
            for event in events.reversed() where rule.events.contains(where: event.is) {
                outbox.add(HookMessage(event, id: id(), on: host))
            }
        }
        seen = newest
        for word in watch.step(findings, undecided: undecided, at: now, by: rule) {
            outbox.add(HookMessage(word, id: id(), at: now, on: host))
        }
    }
}
