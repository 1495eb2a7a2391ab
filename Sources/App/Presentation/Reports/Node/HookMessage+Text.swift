import QuloudCore
import QuloudServices

extension HookMessage {
    /// One line, such as "nas: the last backup of documents failed".
    package var title: String {
        let state = isOver ? "resolved: " : isReminder ? "reminder: " : ""
        let line = SafeText.line(String(text.prefix { $0 != "\n" }))
        return "\(SafeText.line(host)): \(state)\(line.count > 150 ? line.prefix(149) + "…" : line)"
    }

    /// The same in full, with what to do and since when.
    /// - Parameter bytesMax: the receiver's limit, at least 1,024. The text is shortened first, so the advice stays.
    package func body(_ time: TimeText, bytesMax: Int = .max) -> String {
        var lines: [String] = []
        if let hint { lines.append(Self.shortened(SafeText.line("What to do: \(hint)"), to: bytesMax / 2)) }
        if let since { lines.append((isOver ? "Started " : "Since ") + time.date(since)) }
        let rest = "\n" + lines.map { $0 + "\n" }.joined()
        return Self.shortened(SafeText.line(text), to: bytesMax - rest.utf8.count) + rest
    }

    private static func shortened(_ line: String, to bytesMax: Int) -> String {
        guard line.utf8.count > bytesMax else { return line }
        let mark = "… (shortened)"
        var room = bytesMax - mark.utf8.count
        let kept = line.unicodeScalars.prefix { scalar in
            room -= UTF8.width(scalar)
            return room >= 0
        }
        return String(Substring(kept)) + mark
    }
}
