import QuloudCore
import QuloudServices

extension WaitingRoom {
    /// Only a note: no data is at risk, and any member can create a room.
    var finding: Finding {
        // Names are not unique.
        let id = String(room.prefix(12))
        let (state, hint) =
            switch action {
            case .tally:
                ("waits for you to become a tallier", "to agree, run `quloud room tally \(Wording.argument(id))`")
            case .join: ("invites members to join", "to take part, run `quloud room join \(Wording.argument(id))`")
            case .open:
                ("has enough members to be opened", "to end enrolment, run `quloud room open \(Wording.argument(id))`")
            case .answer: ("waits for your answers", "to take part, run `quloud room answer \(Wording.argument(id))`")
            case .close:
                ("has enough answers to be counted", "to count them, run `quloud room close \(Wording.argument(id))`")
            }
        return Finding(
            .note, .roomWaits, of: "\(id) \(action.rawValue)", "room \(SafeText.line(name)) \(state)", hint: hint)
    }
}
