import QuloudCore
import QuloudRuntime
import QuloudSystem
import Synchronization
import Testing

@testable import QuloudServices

@Suite struct EventJournalTests {
    @Test func eventsAreKeptWithTheirFieldsTheNewestFirst() {
        let time = Mutex<Int64>(1000)
        let journal = EventJournal(now: { Timestamp(milliseconds: time.withLock { $0 }) })
        let logger = Logger.silent.recording(journal.record)
        logger.tell(.backupFinished, "done", [.set: "mail", .files: 3, .protected: true, .seconds: 1.5])
        time.withLock { $0 = 2000 }
        logger.tell(.brokerLost, "the link is lost")
        // Names of files stay in the log.
        logger.noting(Note(.fileUnread, subject: "/home/ada/diary", "vanished"))
        let events = journal.newest(10)
        #expect(events.map(\.event) == ["broker.lost", "backup.finished"])
        #expect(events.map(\.number) == [2, 1] && events.map(\.time) == [2000, 1000])
        #expect(events[1][.set]?.text == "mail" && events[1][.protected]?.isTrue == true)
        #expect(events[1][.seconds]?.double == 1.5 && events[0].severity == .warning)
        #expect(journal.newest(10, after: 1).map(\.number) == [2])
        // A new process goes on with the numbers.
        let next = EventJournal(events.reversed())
        next.record(.init(.info, "node.started", "here"))
        #expect(next.newest(1).first?.number == 3)
    }

    @Test func theSameIsWrittenDownOnceAnHourAndNewsAlways() {
        let time = Mutex<Int64>(0)
        let journal = EventJournal(now: { Timestamp(milliseconds: time.withLock { $0 }) })
        let logger = Logger.silent.recording(journal.record)
        for _ in 0..<24 {
            logger.tell(.backupFailed, "failed", [.set: "mail", .error: "no room"])
            time.withLock { $0 += 600_000 }
        }
        #expect(journal.newest(100).count == 4)
        logger.tell(.backupFinished, "done", [.set: "mail"])
        logger.tell(.backupFailed, "failed", [.set: "mail", .error: "no room"])
        logger.tell(.backupFailed, "failed", [.set: "photos", .error: "no room"])
        #expect(journal.newest(100).count == 7)
    }

    @Test func whatComesOftenDoesNotPushOutTheRest() {
        let journal = EventJournal()
        let logger = Logger.silent.recording(journal.record)
        logger.tell(.backupFinished, "done", [.set: "mail"])
        for number in 0..<10_000 { logger.tell(.auditFinished, "audited", [.valid: .integer(number)]) }
        let events = JournalRule.kept(journal.newest(20_000).reversed())
        #expect(events.first?.event == "backup.finished" && events.count == JournalRule.perNameMax + 1)
        #expect(journal.newest(20_000).count <= JournalRule.eventsMax)
    }

    @Test func everyEventHasAMeaning() {
        for event in NodeEvent.allCases {
            #expect(event.meaning.text.hasSuffix("."), "\(event)")
            #expect(Set(event.meaning.fields).count == event.meaning.fields.count)
        }
        for name in Finding.Name.allCases { #expect(name.meaning.hasSuffix(".") && !name.subject.isEmpty, "\(name)") }
    }
}
