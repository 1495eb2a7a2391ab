import QuloudServices

extension BackgroundHold {
    package func text(_ time: TimeText) -> String {
        if let until { return "the node does nothing by itself until \(time.date(until)): it is paused" }
        return "the node does nothing by itself: \(SafeText.line(command ?? "")) says no"
    }
}
