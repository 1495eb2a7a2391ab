import QuloudCore
import QuloudSystem
import Synchronization
import Testing

@testable import quloud

@Suite struct OutputTests {
    @Test func theProgressLineIsWrittenTenTimesASecondAtMostAndWiped() {
        let written = Mutex<[String]>([])
        let start = ContinuousClock.now
        let line = ProgressLine(width: 6) { text in written.withLock { $0.append(text) } }
        line.clear()
        line.show("123456789", now: start)
        line.show("b", now: start + .milliseconds(99))
        line.show("c", now: start + .milliseconds(100))
        line.clear()
        #expect(written.withLock { $0 } == ["\r12345\u{1B}[K", "\rc\u{1B}[K", "\r\u{1B}[K"])
    }

    @Test func resultsAndNotesGoTheirOwnWays() {
        let written = Mutex<[String]>([])
        func output(_ options: GlobalOptions) -> Output {
            Output(options) { text in
                written.withLock { $0.append("out " + text) }
            } error: { text in
                written.withLock { $0.append("err " + text) }
            }
        }
        for options in [GlobalOptions(verbosity: 1), GlobalOptions(quiet: true), GlobalOptions(json: true)] {
            output(options).result(["a": 1], text: "one")
            output(options).note("note")
            output(options).detail("detail")
        }
        #expect(
            written.withLock { $0 } == ["out one\n", "err note\n", "err detail\n", "out one\n", "out {\"a\":1}\n"])
    }

    @Test func warningsAreShownWhenQuietButNotWithJSON() {
        let written = Mutex<[String]>([])
        for options in [GlobalOptions(quiet: true), GlobalOptions(json: true)] {
            let output = Output(options) { _ in
            } error: { text in
                written.withLock { $0.append(text) }
            }
            output.warning("odd")
        }
        #expect(written.withLock { $0 } == ["warning: odd\n"])
    }
}
