import QuloudOwner
import QuloudServices

extension DestinationStatus {
    /// "UNRESPONSIVE since 2026-01-31 14:05". A state that needs attention is in capitals.
    func text(_ time: TimeText) -> String {
        let word =
            switch state {
            case .ready, .busy, .away: state.rawValue
            case .readOnly: "READ-ONLY"
            case .unresponsive, .full, .emptied, .refused: state.rawValue.uppercased()
            }
        guard let since, state != .ready else { return word }
        return "\(word) since \(time.date(since))"
    }
}
