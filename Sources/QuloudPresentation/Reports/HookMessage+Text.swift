import QuloudCore
import QuloudServices

extension HookMessage {
    /// One line, such as "nas: the last backup of documents failed".
    package var title: String {
        let state = isOver ? "over: " : isReminder ? "still so: " : ""
        let line = SafeText.line(String(text.prefix { $0 != "\n" }))
        return "\(SafeText.line(host)): \(state)\(line.count > 150 ? line.prefix(149) + "…" : line)"
    }

    /// The same in full, with what to do and since when.
    package func body(_ time: TimeText) -> String {
        var lines = [text]
        if let hint { lines.append("What to do: \(hint)") }
        if let since { lines.append((isOver ? "It began " : "Since ") + time.date(since)) }
        return lines.map { SafeText.line($0) }.joined(separator: "\n") + "\n"
    }
}
