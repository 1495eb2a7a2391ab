import QuloudCore
import QuloudServices

extension [JournalEvent] {
    /// A line for each, the newest first.
    package func text(_ time: TimeText) -> String {
        guard !isEmpty else { return "no events\n" }
        let width = map(\.event.count).max() ?? 0
        return map { event in
            let name = event.event + String(repeating: " ", count: width - event.event.count)
            let mark = event.severity >= .warning ? "!" : " "
            return "\(time.date(event.time)) \(mark) \(name)  \(SafeText.line(event.line))\n"
        }.joined()
    }
}

extension JournalEvent {
    /// What it is about, the sentence, and why. The first and the last only where the sentence does not say so itself.
    package var line: String {
        func unsaid(_ fields: EventField...) -> [String] {
            fields.compactMap { self[$0]?.text }.filter { !text.contains($0) }
        }
        return (unsaid(.subject) + [text] + unsaid(.reason, .error)).joined(separator: ": ")
    }
}
