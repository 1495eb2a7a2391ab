import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud status --watch`: the running node, as it goes on.
struct StatusWatch {
    private let session: Session
    private let node: any OperationRunner
    private static let pause: Duration = .seconds(2)

    init(_ session: Session) throws {
        self.session = session
        node = QuloudNode.running(try session.existingNode().configuration)
    }

    /// Until somebody ends it, which is how it ends well.
    func run() async throws {
        let signals = await Signals.listen()
        defer { withExtendedLifetime(signals) {} }
        do {
            try await Interruption.running(stops: signals.stops) {
                let isPlain = session.options.json || session.environment["TERM"] == "dumb"
                if !isPlain, Terminal.size(of: .output) != nil { try await draw() } else { try await tell() }
            }
        } catch let failure as Failure where failure.kind == .interrupted {}
    }

    private func look() async -> Result<(StatusReport, [JournalEvent]), Failure> {
        do {
            let report = try await node.perform(StatusRequest()) { _ in }.examined(.current)
            return .success((report, try await node.perform(EventsRequest(limit: 20)) { _ in }))
        } catch {
            return .failure(Failure(explaining: error))
        }
    }

    private func draw() async throws {
        let screen = Screen(isColoured: session.environment["NO_COLOR"]?.isEmpty ?? true) {
            StandardStream.output.write($0)
        }
        screen.begin()
        defer { screen.end() }
        while true {
            let found = await look()
            try Task.checkCancellation()
            // Asked each time: the window may have another size by now.
            guard let (width, height) = Terminal.size(of: .output) else { return }
            switch found {
            case .success((let report, let events)):
                screen.draw(Dashboard(report, events, .current).lines(width: width, height: height))
            case .failure(let failure):
                let lines = [Dashboard.Line(.attention, failure.message), .init(.faint, failure.hint ?? "")]
                screen.draw(lines.prefix(height).map { .init($0.tone, String(SafeText.line($0.text).prefix(width))) })
            }
            try await Task.sleep(for: Self.pause)
        }
    }

    /// A line whenever something is different; with `--json` the whole status.
    private func tell() async throws {
        var last = ""
        while true {
            let found = await look()
            try Task.checkCancellation()
            switch found {
            case .success((let report, _)):
                let work = (report.owner?.work ?? []).map(\.line)
                let text = ([report.verdict] + work).joined(separator: "; ")
                if text != last {
                    session.output.result(report, text: "\(TimeText.current.date(TimeText.current.now))  \(text)")
                }
                last = text
            case .failure(let failure):
                if failure.message != last { session.output.failure(failure) }
                last = failure.message
            }
            try await Task.sleep(for: Self.pause)
        }
    }
}
