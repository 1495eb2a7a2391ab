import QuloudCore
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
    /// The time of each node that answered the last look around, and the uptime at which it was so.
    private let readings = Mutex<(times: [NodeID: Timestamp], at: Duration)>(([:], .zero))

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

    /// Remembers the nodes' times for reading, whichever clock is right.
    func noteForReading(_ leads: [NodeID: Duration]) {
        guard !leads.isEmpty else { return }
        let (now, uptime) = (own.now, own.uptime)
        readings.withLock { $0 = (leads.mapValues { now.advanced(by: .zero - $0) }, uptime) }
    }

    /// The time for a request that only reads. A holder refuses what is not of its own time, and nothing is risked by
    /// humouring it, so this needs no majority.
    /// - Parameter node: nil for a request to all, which goes by their time only if none of them would accept `now`.
    func reading(from node: NodeID?) -> any TimeSource {
        let lead = if let node { leadsForReading[node].flatMap { ClockRule.isOff($0) ? $0 : nil } } else { leadOverAll }
        return lead.map { HolderTime(base: self, lead: $0) } ?? self
    }

    private var leadsForReading: [NodeID: Duration] {
        let (times, at) = readings.withLock { $0 }
        let (now, passed) = (now, own.uptime - at)
        return passed <= Self.good ? times.mapValues { now.since($0.advanced(by: passed)) } : [:]
    }

    private var leadOverAll: Duration? {
        let leads = leadsForReading
        return !leads.isEmpty && leads.values.allSatisfy(ClockRule.isOff) ? ClockRule.median(leads) : nil
    }

    /// How this machine's clock differs from that of a holder, in words; nil when all agree.
    var difference: String? {
        if case .own(let lead) = finding { return ClockIsOff(lead: lead).description }
        guard let lead = leadOverAll ?? leadsForReading.values.filter(ClockRule.isOff).max() else { return nil }
        return
            "this machine's clock is \(lead.components.seconds.magnitude) s \(lead > .zero ? "ahead of" : "behind") a holder's"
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
        guard case .own(let lead) = finding else {
            guard leadOverAll != nil, let difference else { return nil }
            let advice = "correct the wrong clock with `timedatectl set-ntp true`"
            return Note(.clockOff, "\(difference), so \(what) uses the holder's time; \(advice)")
        }
        return Note(
            .clockOff,
            "\(ClockIsOff(lead: lead)), so \(what) uses their time; correct it with `timedatectl set-ntp true`")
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

private struct HolderTime: TimeSource {
    let base: any TimeSource
    let lead: Duration

    var now: Timestamp { base.now.advanced(by: .zero - lead) }
    var uptime: Duration { base.uptime }
    func sleep(for duration: Duration) async throws { try await base.sleep(for: duration) }
}
