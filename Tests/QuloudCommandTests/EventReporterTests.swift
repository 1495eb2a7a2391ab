import QuloudCore
import QuloudDaemon
import Synchronization
import Testing

@testable import QuloudPresentation
@testable import QuloudServices
@testable import quloud

@Suite struct EventReporterTests {
    private static let warningAndDetail = [
        OperationEvent.note(NoteReport(isWarning: true, subject: "s", text: "bad")),
        .note(NoteReport(isWarning: false, subject: "s", text: "fine")),
    ]

    /// What is written to standard error.
    private func written(_ options: GlobalOptions, _ events: [OperationEvent] = warningAndDetail) -> [String] {
        let written = Mutex<[String]>([])
        let output = Output(options) { _ in
        } error: { text in
            written.withLock { $0.append(text) }
        }
        let reporter = EventReporter(output)
        reporter.show(.progress(ProgressReport(phase: .backup)))
        events.forEach(reporter.show)
        reporter.finish()
        return written.withLock { $0 }
    }

    @Test func waitingIsExplainedAndQuietNamesTheFilesThatFailed() {
        let events = [
            Note(.workWaits, "waiting"), Note(.brokerLost, "away"), Note(.fileListed, subject: "/a", "new"),
            Note(.fileUnread, subject: "/b", "denied"),
        ].map { OperationEvent($0) }
        #expect(written(GlobalOptions(), events) == ["note: waiting\n", "warning: away\n", "warning: /b: denied\n"])
        #expect(written(GlobalOptions(quiet: true), events) == ["warning: /b: denied\n"])
        #expect(written(GlobalOptions(verbosity: 1), events).count == 4)
    }

    @Test func warningsAreAlwaysShownAndDetailsWhenVerbose() {
        let json = [
            #"{"event":"note","warning":true,"subject":"s","text":"bad"}"#,
            #"{"event":"note","warning":false,"subject":"s","text":"fine"}"#,
        ]
        #expect(written(GlobalOptions(json: true, quiet: true)) == [json[0] + "\n"])
        #expect(written(GlobalOptions(json: true)) == [json[0] + "\n"])
        #expect(written(GlobalOptions(json: true, verbosity: 1)) == json.map { $0 + "\n" })
    }

    @Test func entriesGoToTheCommand() {
        let got = Mutex(0)
        let reporter = EventReporter(Output(GlobalOptions(quiet: true))) { part in got.withLock { $0 += part.count } }
        let entry = EntryReport(kind: .file, path: "/a", mode: 0, user: 0, group: 0, size: 0, modified: 0)
        reporter.show(.entries([entry, entry]))
        reporter.show(.entries([entry]))
        #expect(got.withLock { $0 } == 3)
    }
}
