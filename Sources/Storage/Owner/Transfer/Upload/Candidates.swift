import QuloudCore

/// The holders that a run may ask, from one look around to the next: pure.
///
/// A node that did not answer is not gone yet: after the broker was away, nodes come back one after the other, and what is
/// placed meanwhile must not get fewer replicas for it.
struct Candidates: Sendable {
    struct Holder: Sendable, Equatable {
        let node: NodeID
        /// Failure-domain label; empty when the operator gave none.
        let label: String
        let hasRoom: Bool
        /// What is left there for this owner, in bytes.
        let freeBytes: Int64
        /// Looks in a row that it was missing from.
        fileprivate(set) var missed = 0
        var isSilent: Bool { missed > 0 }
        /// By its record others come first.
        fileprivate(set) var isAvoided = false

        fileprivate init(_ answer: Announcement, needsLittle: Bool) {
            node = answer.node
            label = answer.label
            hasRoom = answer.takesChunks || needsLittle && answer.notice == nil
            freeBytes = answer.freeBytes
        }
    }

    /// A node that was missing from so many looks is left out: the second number holds while too few others answer. A machine
    /// that is overloaded answers late, and what is placed meanwhile is to wait for it, but not for ever.
    static let missedMax = (usually: 2, whileNeeded: 6)

    /// Those that answered last come first, and of these the one with most free space.
    private(set) var holders: [Holder] = []

    var withRoom: [Holder] {
        holders.filter(\.hasRoom).map {
            var holder = $0
            holder.isAvoided = avoided.contains($0.node)
            return holder
        }
    }
    /// What is to be placed is small: whoever has nearly no room left takes it, too.
    let needsLittle: Bool

    init(needsLittle: Bool = false) { self.needsLittle = needsLittle }

    /// Nodes with bad records.
    var avoided: Set<NodeID> = []

    /// Some have answered already, while others still may: nobody is missing yet.
    mutating func meet(_ first: [Announcement]) {
        let known = Set(holders.map(\.node))
        holders += first.filter { !known.contains($0.node) }.map { Holder($0, needsLittle: needsLittle) }
    }

    mutating func remove(_ nodes: Set<NodeID>) { holders.removeAll { nodes.contains($0.node) } }

    /// - Parameters:
    ///   - answers: most free space first. When nobody has room, those that are known have to do.
    ///   - needed: how many with room a chunk needs.
    mutating func update(with answers: [Announcement], needed: Int = 0) {
        guard answers.contains(where: \.takesChunks) || withRoom.isEmpty else { return }
        let answering = Set(answers.map(\.node))
        var silent = holders.filter { !answering.contains($0.node) }
        for number in silent.indices { silent[number].missed += 1 }
        let isEnough = answers.count(where: \.takesChunks) >= needed
        let most = isEnough ? Self.missedMax.usually : Self.missedMax.whileNeeded
        holders =
            answers.map { Holder($0, needsLittle: needsLittle) } + silent.filter { $0.missed < most }
    }
}
