import QuloudCore
import QuloudDaemon
import QuloudEventLogs
import QuloudPresentation
import QuloudServices
import QuloudSystem
import Synchronization

/// `quloud log append`: what a program or a person has to say.
struct LogAppendCommand: Command {
    var log: String
    /// nil: lines of standard input.
    var event: String?
    var takesText = false
    var waits = false

    func run(_ session: Session) async throws {
        try await session.asking(withFabric: false) { node, _ in
            let sender = EventSender(log: log, node: node, output: session.output)
            if let event {
                try await sender.send(try events(InputLine(bytes: Array(event.utf8)), isContinuation: false))
            } else {
                try await sendLines(by: sender, session.output)
            }
            if !waits { sender.conclude() }
        }
        guard waits else { return }
        do {
            let report = try await session.perform(LogSendRequest(log: log))
            session.output.result(report, text: report.text)
        } catch let failure as Failure where failure.kind != .notFound {
            let kept = "the events are saved on this machine and will be uploaded later; do not append them again"
            throw Failure(failure.kind, failure.messages + [kept], hint: failure.hint)
        }
    }

    private func events(_ line: InputLine, isContinuation: Bool) throws(EventFault) -> [EventText] {
        guard takesText else {
            guard !line.continues else { throw EventFault.tooLong }
            return [try EventText(line.bytes)]
        }
        if !isContinuation, !line.continues, let event = try? EventText(line.bytes) { return [event] }
        return try line.plainEvents()
    }

    private func sendLines(by sender: EventSender, _ output: Output) async throws {
        let input = InputLines(sizeMax: EventText.countMax)
        var (number, isContinuation) = (0, false)
        while true {
            let lines = try await input.next()
            guard !lines.isEmpty else { return }
            var texts: [EventText] = []
            for line in lines {
                defer { isContinuation = line.continues }
                if !isContinuation { number += 1 }
                let isWhole = !isContinuation && !line.continues
                // Nobody means anything by an empty one.
                if isWhole, line.bytes.allSatisfy({ [0x20, 0x09, 0x0D].contains($0) }) { continue }
                let parts: [EventText]
                do throws(EventFault) { parts = try events(line, isContinuation: isContinuation) } catch {
                    try await sender.send(texts)
                    throw Failure(
                        .usage, "line \(number): \(error.failure.message)",
                        hint: "resume from this line, as the earlier ones were appended; "
                            + "use --text to accept lines that are not JSON")
                }
                if !isContinuation, line.continues || parts.count > 1 {
                    output.note("line \(number) is too long for one event and was split into several")
                }
                texts += parts
            }
            try await sender.send(texts)
        }
    }
}

/// Sends events in requests that a node takes, again while it restarts, and remembers what was answered.
private final class EventSender: Sendable {
    private static let patience: Duration = .seconds(60)

    private let log: String
    private let node: any OperationRunner
    private let output: Output
    private let answered = Mutex<LogAppendReport?>(nil)

    init(log: String, node: any OperationRunner, output: Output) {
        self.log = log
        self.node = node
        self.output = output
    }

    func send(_ texts: [EventText]) async throws {
        var rest = texts[...]
        while !rest.isEmpty {
            var room = LogAppendRequest.bytesMax
            let count = rest.prefix(LogAppendRequest.eventsMax).prefix { text in
                defer { room -= text.bytes.count }
                return room > 0
            }.count
            let events = rest.prefix(count).map { String(decoding: $0.bytes, as: UTF8.self) }
            let report = try await send(
                LogAppendRequest(log: log, key: .random(in: 1...UInt64(Int64.max)), events: events))
            // With --json, whoever pipes knows at once what is safe.
            if output.options.json { output.result(report, text: "") }
            answered.withLock {
                $0 = $0.map { LogAppendReport(log: log, first: $0.first, last: report.last) } ?? report
            }
            rest = rest.dropFirst(count)
        }
    }

    /// The key makes sure that a request whose answer was lost adds nothing twice.
    private func send(_ request: LogAppendRequest) async throws -> LogAppendReport {
        let end = ContinuousClock.now + Self.patience
        while true {
            do { return try await node.perform(request) { _ in } } catch {
                guard QuloudNode.isRestarting(error), ContinuousClock.now < end else { throw error }
                try await Task.sleep(for: .milliseconds(200))
            }
        }
    }

    /// Tells how many there were.
    func conclude() {
        guard !output.options.json, !output.options.quiet, let report = answered.withLock({ $0 }) else { return }
        output.text(report.text)
    }
}
