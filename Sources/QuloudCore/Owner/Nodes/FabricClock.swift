import Synchronization

/// This machine's clock, compared with those of the nodes at every look around. What this owner asks is stamped with the time
/// of most others, where its own is off: so reading goes on. Whoever judges, or signs what lasts, asks `check` first.
package final class FabricClock: TimeSource {
    private struct Comparison {
        let finding: ClockRule.Finding
        /// Of this machine's clock, at that moment.
        let lead: Duration
        let others: Timestamp
        let at: Duration
    }

    /// How long a comparison is good.
    private static let good: Duration = .seconds(7200)
    private let own: any TimeSource
    private let last = Mutex<Comparison?>(nil)

    package init(_ own: any TimeSource) { self.own = own }

    /// - Parameters:
    ///   - leads: of this machine's clock, as the answers to one question show it.
    ///   - words: those of them that count.
    func note(_ leads: [NodeID: Duration], words: [NodeID: Duration]) {
        let finding = ClockRule.judge(leads, words: words)
        guard finding != .unknown else { return }
        let median = ClockRule.median(words)
        let comparison = Comparison(
            finding: finding, lead: median, others: own.now.advanced(by: .zero - median), at: own.uptime)
        last.withLock { $0 = comparison }
    }

    /// What the last comparison says of this machine's clock as it is now: if it jumped since, nobody knows whether it was set
    /// right or wrong.
    package var finding: ClockRule.Finding {
        guard let last = last.withLock({ $0 }), own.uptime - last.at <= Self.good else { return .unknown }
        let lead = own.now.since(expected(last))
        guard !ClockRule.isOff(lead - last.lead) else { return .unknown }
        if case .own = last.finding { return .own(lead: lead) }
        return last.finding
    }

    /// - Throws: `ClockIsOff`.
    package func check() throws(ClockIsOff) {
        if case .own(let lead) = finding { throw ClockIsOff(lead: lead) }
    }

    /// What is said when something goes on by the time of others.
    /// - Parameter what: "restoring".
    func warning(_ what: String) -> Note? {
        guard case .own(let lead) = finding else { return nil }
        return Note(
            .clockOff, "\(ClockIsOff(lead: lead)): \(what) goes on by theirs; set it (timedatectl set-ntp true)")
    }

    /// Nodes whose clocks are off, or may be, and by how much they are ahead: they refuse what this owner asks.
    package var off: [NodeID: Duration] {
        switch finding {
        case .agrees(let besides), .disputed(let besides): besides
        case .unknown, .own: [:]
        }
    }

    /// This machine's own, unless most others have another one.
    package var now: Timestamp {
        guard case .own = finding, let last = last.withLock({ $0 }) else { return own.now }
        return expected(last)
    }

    package var uptime: Duration { own.uptime }
    package func sleep(for duration: Duration) async throws { try await own.sleep(for: duration) }

    private func expected(_ comparison: Comparison) -> Timestamp {
        comparison.others.advanced(by: own.uptime - comparison.at)
    }
}
