import QuloudCore

/// Forwards to the table of destinations, for callers that have not moved there yet.
package struct Attendance: Sendable {
    let context: OwnerContext
    private var table: DestinationTable { context.destinations.table }

    package struct Holder: Sendable {
        package let label: String
        package let freeBytes: Int64
        package var isFull: Bool { freeBytes < Announcement.roomMin }
    }
    package struct Sightings: Sendable { package let lastSeen: [NodeID: Timestamp] }

    package var space: Attendance { self }
    package var holders: [NodeID: Holder] {
        table.records.compactMapValues { record in record.freeBytes.map { Holder(label: record.label, freeBytes: $0) } }
    }
    func note(_ answers: [Announcement], askedAt: Duration) { context.note(answers, askedAt: askedAt) }
    func noteRefusal(by node: NodeID, at _: Duration) { context.destinations.apply(.full(nil), to: node) }
    package func warning(adding bytes: Int64, with settings: OwnerSettings) -> Note? {
        table.spaceWarning(adding: bytes, with: settings)
    }
    package var faults: RetrievalFaults { context.faults }
    package var sightings: Sightings { Sightings(lastSeen: table.records.compactMapValues(\.sighting?.lastSeen)) }
    package var firstCheck: Promise<Void> { context.destinations.firstCheck }
    func missed(since uptime: Duration) -> Set<NodeID> { table.nodes { $0.hasMissedCheck(since: uptime) } }
    func vanishedAgain(_ nodes: Set<NodeID>) -> Set<NodeID> {
        defer { context.destinations.apply(.vanished, to: nodes) }
        return table.nodes(where: \.hasVanished).intersection(nodes)
    }
    func excuse(_ node: NodeID, until uptime: Duration) {
        context.destinations.apply(.excused(until: uptime), to: node)
    }
    func excused(at uptime: Duration) -> Set<NodeID> { table.nodes { $0.isExcused(at: uptime) } }
    var answering: Int? { table.expectedAnswers }
    package func expectReconnects(until uptime: Duration) {
        context.destinations.update { $0.reconnectsUntil = uptime }
    }
    package func expectsReconnects(at uptime: Duration) -> Bool { uptime < table.reconnectsUntil }
    func isFirstSweep(of node: NodeID) -> Bool {
        defer { context.destinations.apply(.swept, to: node) }
        return !table[node].wasSwept
    }
    var retired: Set<NodeID> { table.nodes(where: \.isRemoved) }
    func reinstate(_: Set<NodeID>, askedAt _: Duration) {}
    package var unusable: Set<NodeID> { table.nodes(where: \.isStoreUnusable) }
    func takeRestarted() -> Set<NodeID> { context.destinations.update { $0.takeRestarted() } }
    package var leaving: [NodeID: LeaveNotice] { table.leaving }
    func roll(since uptime: Duration) -> Roll? {
        table.checkedAt.flatMap { $0 >= uptime ? Roll(present: table.nodes(where: \.lastCheck.isPresent)) : nil }
    }
}

struct NodePaces: Sendable {
    let destinations: SharedDestinationTable
    let path: any WritableKeyPath<DestinationPaces, LinkPace> & Sendable

    func begin(_ bytes: Int, at node: NodeID, now: Duration) -> LinkPace.Passage {
        destinations.measure(node) { $0[keyPath: path].begin(bytes, now: now) }
    }
    func end(_ passage: LinkPace.Passage, at node: NodeID, now: Duration) {
        destinations.measure(node) { $0[keyPath: path].end(passage, now: now) }
    }
    func giveUp(_ passage: LinkPace.Passage, at node: NodeID) {
        destinations.measure(node) { $0[keyPath: path].giveUp(passage) }
    }
    func forget(_ passage: LinkPace.Passage, at node: NodeID) {
        destinations.measure(node) { $0[keyPath: path].forget(passage) }
    }
    func allowance(for bytes: Int, at node: NodeID) -> Duration {
        destinations[node].paces[keyPath: path].allowance(for: bytes)
    }
    func width(at nodes: Set<NodeID>, within range: ClosedRange<Int>) -> Int {
        nodes.map { destinations[$0].paces[keyPath: path].width(within: range) }.min()
            ?? LinkPace().width(within: range)
    }
    func speed(at node: NodeID) -> Double? { destinations[node].paces[keyPath: path].speed }
    func isKnown(_ node: NodeID) -> Bool { speed(at: node) != nil }
}

extension OwnerContext {
    package var attendance: Attendance { Attendance(context: self) }
    var paces: (taking: NodePaces, proving: NodePaces) {
        (NodePaces(destinations: destinations, path: \.upload), NodePaces(destinations: destinations, path: \.proof))
    }
    package func forNewWork() -> OwnerContext { self }
}

extension KnownStore {
    package enum Condition: Sendable {
        case unchecked, opening, unplugged, ejected
        case attached(any AttachedStore)
        case failed(Failure)
    }

    package var condition: Condition {
        get {
            if let attached { return .attached(attached) }
            if let failure { return .failed(failure) }
            return switch status.reachability.value {
            case .absent: .unplugged
            case .ejected: .ejected
            case .unchecked: .unchecked
            default: .opening
            }
        }
        set {
            if case .attached(let holder) = newValue { attached = holder } else { attached = nil }
            let event: DestinationEvent =
                switch newValue {
                case .unchecked: .closed
                case .opening: .opening
                case .unplugged: .unplugged
                case .ejected: .ejected
                case .attached: .attached
                case .failed(let failure): .unresponsive(failure)
                }
            destinations.apply(event, to: id)
        }
    }

    private var failure: Failure? { status.mayRead ? nil : status.cause }

    package var writeFailure: WriteFailure? {
        get {
            let writability = status.writability
            guard writability.value == .full || writability.value == .failing else { return nil }
            return WriteFailure(isFull: writability.value == .full, failure: writability.cause ?? noSpaceFailure)
        }
        set { if newValue == nil { destinations.apply(.writeSucceeded, to: id) } }
    }

    package struct WriteFailure: Equatable {
        package let isFull: Bool
        package let failure: Failure
    }
}
