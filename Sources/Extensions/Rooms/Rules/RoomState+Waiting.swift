import QuloudCore
import QuloudServices
import QuloudSharing

extension RoomState {
    /// What the room waits for the user of this node to do; nil for nothing.
    func awaitedAction(of node: NodeID, at now: Timestamp) -> WaitingRoom.Action? {
        guard let known else { return nil }
        let terms = known.terms
        let canAnswer = now.milliseconds < terms.answerUntil ?? .max
        let canJoin = canAnswer && now.milliseconds < terms.joinUntil ?? .max
        switch phase {
        case .draft:
            return canJoin && known.proposal.talliers.contains(node) && known.tallyKeys[node] == nil ? .tally : nil
        case .enrolling:
            guard isHosted else { return canJoin && enrolled == nil ? .join : nil }
            let isDue = terms.joinUntil == nil || !canJoin
            return isDue && canAnswer && known.seats.count >= terms.minimum ? .open : nil
        case .open:
            if canAnswer, receipt == nil, meetsCriteria { return .answer }
            let ballots = known.seats.values.count { $0.ballot != nil }
            let isDue = terms.answerUntil == nil || !canAnswer || ballots == known.seats.count
            return isHosted && isDue && ballots >= terms.minimum ? .close : nil
        case .closed: return isHosted ? .close : nil
        case .counted, .cancelled: return nil
        }
    }

    private var meetsCriteria: Bool {
        guard let seen, let enrolled, let criteria = plan?.criteria ?? seen.view.criteria else { return false }
        return seen.founding.fits(enrolled.signed.value, criteria.value, secret: enrolled.secret)
    }
}
