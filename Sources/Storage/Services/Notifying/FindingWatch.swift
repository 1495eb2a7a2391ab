import QuloudCore

/// Decides what is said of findings, and when: once when one begins, once when it is over, and now and then while it lasts. What comes and
/// goes is said less and less. It is kept across restarts, so that a new process neither repeats nor forgets.
package struct FindingWatch: Codable, Sendable, Equatable {
    /// Of one finding, by its key. Times are milliseconds.
    struct Memory: Codable, Sendable, Equatable {
        /// As it was seen last.
        var finding: Finding
        var since: Int64
        /// Not found any more since then.
        var missingSince: Int64?
        var toldAt: Int64?
        /// As bad as it was told.
        var toldSeverity = Finding.Severity.good
        var reminders = 0
        /// It is over, and that was said, or need not be.
        var overSince: Int64?
        /// How often it came back soon after that.
        var returns = 0
    }
    private(set) var known: [String: Memory] = [:]

    /// What is to be said.
    package struct Word: Codable, Sendable, Equatable {
        package enum Kind: String, Codable, Sendable { case began, lasts, ended }
        package var kind: Kind
        package var finding: Finding
        package var since: Int64
    }

    /// How long after its end a finding that returns is the old one.
    private static let memory: Int64 = 86_400_000

    package init() {}

    /// That something is not found says nothing while a node has just started: much is not known yet.
    package mutating func restarted() { for key in known.keys { known[key]?.missingSince = nil } }

    /// - Parameters:
    ///   - findings: all that there are now.
    ///   - undecided: of which it cannot be said just now whether they are there.
    package mutating func step(
        _ findings: [Finding], undecided: Set<Finding.Name> = [], at now: Int64, by rule: TellRule
    ) -> [Word] {
        forgiveClock(now)
        let present = Dictionary(
            findings.map { ($0.key, $0) }, uniquingKeysWith: { $0.severity >= $1.severity ? $0 : $1 })
        var words: [Word] = []
        for (key, finding) in present.sorted(by: { $0.key < $1.key }) {
            let isUndecided = finding.name.map(undecided.contains) ?? false
            if known[key] == nil {
                guard rule.wants(finding), !isUndecided else { continue }
                known[key] = Memory(finding: finding, since: now)
            }
            guard !isUndecided, var memory = known[key] else { continue }
            if let word = memory.seen(finding, at: now, by: rule) { words.append(word) }
            known[key] = memory
        }
        for (key, memory) in known.sorted(by: { $0.key < $1.key }) where present[key] == nil {
            guard memory.finding.name.map({ !undecided.contains($0) }) ?? true else { continue }
            var memory = memory
            if let word = memory.missed(at: now, by: rule) { words.append(word) }
            let isForgotten = memory.overSince.map { now - $0 >= Self.memory } ?? false
            known[key] = isForgotten ? nil : memory
        }
        return words
    }

    /// Told, and not over: the worst of them.
    package var worst: Finding.Severity {
        known.values.filter { $0.toldAt != nil && $0.overSince == nil }.map(\.finding.severity).max() ?? .good
    }

    /// What these are, a line for each.
    package var text: String {
        known.values.filter { $0.toldAt != nil && $0.overSince == nil }
            .sorted { ($1.finding.severity, $0.finding.key) < ($0.finding.severity, $1.finding.key) }
            .map(\.finding.text).joined(separator: "\n")
    }

    /// A clock that was set back must not put anything off.
    private mutating func forgiveClock(_ now: Int64) {
        for (key, var memory) in known {
            memory.since = min(memory.since, now)
            memory.missingSince = memory.missingSince.map { min($0, now) }
            memory.toldAt = memory.toldAt.map { min($0, now) }
            memory.overSince = memory.overSince.map { min($0, now) }
            known[key] = memory
        }
    }
}

extension FindingWatch.Memory {
    private static let returnsMax = 8

    fileprivate mutating func seen(_ finding: Finding, at now: Int64, by rule: TellRule) -> FindingWatch.Word? {
        // Its text changes with the time: what was told stays, and need not be written down each minute.
        if finding.severity != self.finding.severity { self.finding = finding }
        missingSince = nil
        if overSince != nil {
            // It was over, and is back: a new one, of which it is known that it comes and goes.
            (since, overSince, toldAt, reminders, toldSeverity) = (now, nil, nil, 0, .good)
            returns = min(returns + 1, Self.returnsMax)
        }
        guard rule.wants(finding) else { return nil }
        let isWorse = finding.severity > toldSeverity
        guard let told = toldAt, !isWorse else {
            guard finding.severity == .loss || now - since >= rule.after.wholeMilliseconds else { return nil }
            (self.finding, toldAt, toldSeverity, reminders) = (finding, now, finding.severity, 0)
            return FindingWatch.Word(kind: .began, finding: finding, since: since)
        }
        guard rule.remind > .zero, now - told >= rule.remind.wholeMilliseconds << Int64(min(reminders, 3)) else {
            return nil
        }
        (self.finding, toldAt) = (finding, now)
        reminders += 1
        return FindingWatch.Word(kind: .lasts, finding: finding, since: since)
    }

    fileprivate mutating func missed(at now: Int64, by rule: TellRule) -> FindingWatch.Word? {
        guard overSince == nil else { return nil }
        let start = missingSince ?? now
        missingSince = start
        let usual = max(rule.after.wholeMilliseconds, returns > 0 ? 60_000 : 0)
        let calm = min(usual << Int64(returns), 86_400_000)
        guard now - start >= calm else { return nil }
        overSince = now
        guard toldAt != nil, rule.tellsEnds else { return nil }
        return FindingWatch.Word(kind: .ended, finding: finding, since: since)
    }
}
