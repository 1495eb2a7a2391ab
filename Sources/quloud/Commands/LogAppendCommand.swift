import QuloudCore
import QuloudDaemon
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
        try await session.asking(withFabric: false) { node in
            let sender = EventSender(log: log, node: node, output: session.output)
            if let event {
                try await sender.send([try text(Array(event.utf8))])
            } else {
                try await sendLines(by: sender)
            }
            if !waits { sender.conclude() }
        }
        guard waits else { return }
        do {
            let report = try await session.perform(LogSendRequest(log: log))
            session.output.result(report, text: report.text)
        } catch let failure as Failure where failure.kind != .notFound {
            let kept = "the events wait on this machine, and go with the next ones: do not append them again"
            throw Failure(failure.kind, failure.messages + [kept], hint: failure.hint)
        }
    }

    /// - Throws: `EventFault`.
    private func text(_ line: [UInt8]) throws(EventFault) -> EventText {
        do throws(EventFault) { return try EventText(line) } catch {
            guard takesText, line.count <= EventText.countMax / 8 else { throw error }
            let plain = JSONValue.object([.init("text", .string(String(decoding: line, as: UTF8.self)))])
            return try EventText(plain.text.utf8)
        }
    }

    private func sendLines(by sender: EventSender) async throws {
        let input = InputLines(sizeMax: EventText.countMax)
        var number = 0
        while true {
            let lines = try await input.next()
            guard !lines.isEmpty else { return }
            var texts: [EventText] = []
            for line in lines {
                number += 1
                // Nobody means anything by an empty one.
                if line.allSatisfy({ [0x20, 0x09, 0x0D].contains($0) }) { continue }
                do throws(EventFault) { texts.append(try text(line)) } catch {
                    try await sender.send(texts)
                    throw Failure(
                        .usage, "line \(number): \(error.failure.message)",
                        hint: "the lines before it are in the log; --text takes lines that are no JSON, too")
                }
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
