import QuloudServices

extension BackgroundHold {
    package func text(_ time: TimeText) -> String {
        if let until { return "background work is paused until \(time.date(until))" }
        return "background work is paused while the [limits] only_if command fails: \(SafeText.line(command ?? ""))"
    }
}
