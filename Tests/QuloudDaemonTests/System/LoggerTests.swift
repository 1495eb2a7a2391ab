import Glibc
import QuloudCore
import QuloudServices
import Synchronization
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon
@testable import QuloudRuntime
@testable import QuloudSystem

@Suite struct LoggerTests {
    private final class Lines: Sendable {
        private let lines = Mutex<[String]>([])
        var all: [String] { lines.withLock { $0 } }
        func add(_ line: String) { lines.withLock { $0.append(line) } }
    }

    private let lines = Lines()

    private func logger(_ style: Logger.Style, level: Logger.Level = .info, showsPriority: Bool = false) -> Logger {
        Logger(level: level, style: style, showsPriority: showsPriority) { [lines] in lines.add($0) }
    }

    @Test func textLinesQuoteWhatIsNotOneWord() {
        let fields = [
            JSONValue.Field("bytes", 12), .init("name", "a b"), .init("empty", ""), .init("line", "x\ny"),
        ]
        logger(.text(time: false)).log(.init(.info, "chunk.stored", "a chunk\nis stored", fields))
        #expect(
            lines.all
                == ["INFO    chunk.stored a chunk\\nis stored bytes=12 name=\"a b\" empty=\"\" line=\"x\\ny\"\n"])
    }

    @Test func eventsBringTheirNamesLevelsAndFields() {
        let logger = logger(.text(time: false))
        logger.tell(.backupFailed, "it failed", [.set: "mail", .error: "no room"])
        logger.tell(.nodeSignalled, "too unimportant", [.signal: 15])
        logger.noting(Note(.fileUnread, subject: "/a", "vanished"))
        logger.noting(Note(.brokerBack, "the link is back"))
        #expect(
            lines.all == [
                "WARNING backup.failed it failed set=mail error=\"no room\"\n",
                "WARNING file.unread vanished subject=/a\n", "INFO    broker.back the link is back\n",
            ])
    }

    @Test func everyEventIsRecordedWhateverItsLevel() {
        let recorded = Lines()
        let logger = logger(.text(time: false), level: .error).recording { recorded.add($0.event) }
        logger.tell(.nodeSignalled, "a", [.signal: 15])
        logger.tell(.configurationRefused, "b")
        #expect(recorded.all == ["node.signalled", "configuration.refused"])
        #expect(lines.all == ["ERROR   configuration.refused b\n"])
    }

    @Test func linesForTheJournalBeginWithTheirPriority() {
        let logger = logger(.text(time: false), level: .debug, showsPriority: true)
        for level in Logger.Level.allCases { logger.log(.init(level, "e", "m")) }
        #expect(lines.all.map { String($0.prefix(3)) } == ["<7>", "<6>", "<4>", "<3>"])
    }

    @Test func jsonLinesAreOneObjectWithTimeLevelEventAndMessage() throws {
        let bad = JSONValue.string(String(decoding: [0xFF, 0x01], as: UTF8.self))
        logger(.json).log(.init(.error, "e", "it \"broke\"", [.init("level", "x"), .init("bad", bad)]))
        let line = try #require(lines.all.first)
        #expect(line.hasPrefix("{\"time\":\"20"))
        let rest = #""level":"error","event":"e","message":"it \"broke\"","_level":"x","bad":"\#u{FFFD}\u0001"}"#
        #expect(line.hasSuffix(rest + "\n"))
    }

    @Test func timesAreWrittenInUTCWithMilliseconds() {
        #expect(LogLine.time(timespec(tv_sec: 0, tv_nsec: 0)) == "1970-01-01T00:00:00.000Z")
        #expect(LogLine.time(timespec(tv_sec: 1_709_210_096, tv_nsec: 7_999_999)) == "2024-02-29T12:34:56.007Z")
    }

    @Test func theFormatFollowsWhereLinesGo() {
        var log = Configuration.Log()
        #expect(log.style(isJournal: false, isTerminal: true) == .text(time: true))
        #expect(log.style(isJournal: false, isTerminal: false) == .json)
        #expect(log.style(isJournal: true, isTerminal: false) == .text(time: false))
        log.format = .text
        #expect(log.style(isJournal: false, isTerminal: false) == .text(time: true))
        log.format = .json
        #expect(log.style(isJournal: true, isTerminal: true) == .json)
    }

    /// A program that the service starts inherits the variable, and may write elsewhere.
    @Test func theJournalIsKnownByItsFile() throws {
        var status = stat()
        try #require(fstat(STDERR_FILENO, &status) == 0)
        let own = "\(status.st_dev):\(status.st_ino)"
        #expect(StandardStream.error.isJournal(["JOURNAL_STREAM": own]))
        #expect(!StandardStream.error.isJournal(["JOURNAL_STREAM": own + "1"]))
        #expect(!StandardStream.error.isJournal(["JOURNAL_STREAM": "8"]))
        #expect(!StandardStream.error.isJournal([:]))
    }

    @Test func jsonValuesKeepTheirOrderAndEscapeWhatHurts() {
        let value: JSONValue = [
            "b": [1, -2.5, true, nil], "a": "\u{2028}\u{7F}\t/é😀", "n": .number(.nan), "empty": .object([]),
        ]
        #expect(value.text == #"{"b":[1,-2.5,true,null],"a":"\u2028\u007f\t/é😀","n":null,"empty":{}}"#)
    }
}
