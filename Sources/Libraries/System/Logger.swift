import Synchronization

/// Writes one line per event to standard error, and hands the event on to whoever records it. A value that is passed around; there is no
/// global one.
///
/// The name of an event is a constant; what changes from one to the next is in its sentence and its fields. Never a secret, never content.
package struct Logger: Sendable {
    /// How much an event matters.
    package enum Level: String, Sendable, CaseIterable, Comparable {
        case debug
        case info
        case warning
        case error

        /// As syslog and systemd count: less is worse.
        var priority: Int {
            switch self {
            case .debug: 7
            case .info: 6
            case .warning: 4
            case .error: 3
            }
        }

        package static func < (left: Level, right: Level) -> Bool { left.priority > right.priority }
    }

    /// How a line looks.
    package enum Style: Sendable, Equatable {
        case text(time: Bool)
        case json
    }

    /// What a line tells.
    package struct Entry: Sendable, Equatable {
        package let level: Level
        /// The name of the event.
        package let event: String
        package let message: String
        package let fields: [JSONValue.Field]

        package init(_ level: Level, _ event: String, _ message: String, _ fields: [JSONValue.Field] = []) {
            (self.level, self.event, self.message, self.fields) = (level, event, message, fields)
        }
    }

    /// Shared by all copies of a logger.
    private final class Format: Sendable {
        let current: Mutex<(level: Level, style: Style)>

        init(_ level: Level, _ style: Style) { current = Mutex((level, style)) }
    }

    /// The least important level that is written.
    package var level: Level { format.current.withLock(\.level) }
    package var style: Style { format.current.withLock(\.style) }
    private let format: Format
    /// Lines begin with their priority, which the journal of systemd takes off again.
    package let showsPriority: Bool
    private let write: @Sendable (String) -> Void
    private var record: (@Sendable (Entry) -> Void)?

    /// - Parameter write: Takes one whole line with its line break; standard error when omitted.
    package init(
        level: Level, style: Style, showsPriority: Bool = false,
        write: @escaping @Sendable (String) -> Void = { StandardStream.error.write($0) }
    ) {
        format = Format(level, style)
        self.showsPriority = showsPriority
        self.write = write
    }

    /// Makes this logger and its copies write as `other` does.
    package func adoptFormat(of other: Logger) {
        let new = other.format.current.withLock { $0 }
        format.current.withLock { $0 = new }
    }

    /// A logger that writes nothing.
    package static let silent = Logger(level: .error, style: .json) { _ in }

    /// A logger that hands every event to `record` as well, whatever its level.
    package func recording(_ record: @escaping @Sendable (Entry) -> Void) -> Logger {
        var logger = self
        logger.record = record
        return logger
    }

    package func log(_ entry: Entry) {
        record?(entry)
        guard entry.level >= level else { return }
        let line = LogLine(entry: entry).text(style)
        write(showsPriority ? "<\(entry.level.priority)>\(line)" : line)
    }
}
