import Foundation
import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudServices

/// What is said of findings, and when.
@Suite struct FindingWatchTests {
    private static let minute: Int64 = 60_000
    private static let day: Int64 = 86_400_000
    private let late = Finding(.attention, .backupLate, of: "mail", "the backup of mail is late")
    private let lost = Finding(.loss, .chunksLost, "3 chunks are on no holder")

    /// Looks once a minute, and notes in which minute what was said.
    private struct Watcher {
        var watch = FindingWatch()
        var rule = TellRule(on: TellRule.usual, after: .seconds(300), remind: .seconds(86_400)) ?? TellRule()
        var now: Int64 = 1_700_000_000_000
        var minutes = 0
        var said: [String] = []

        mutating func look(_ findings: [Finding], for minutes: Int, undecided: Set<Finding.Name> = []) {
            for _ in 0..<minutes {
                for word in watch.step(findings, undecided: undecided, at: now, by: rule) {
                    said.append("\(self.minutes) \(word.kind) \(word.finding.name?.rawValue ?? "")")
                }
                now += FindingWatchTests.minute
                self.minutes += 1
            }
        }

        /// As a new process finds it.
        mutating func restart() throws {
            watch = try JSONDecoder().decode(FindingWatch.self, from: JSONEncoder().encode(watch))
            watch.restarted()
        }
    }

    @Test func oneWordWhenItBeginsAndOneWhenItEnds() {
        var watcher = Watcher()
        watcher.look([late], for: 60)
        watcher.look([], for: 60)
        #expect(watcher.said == ["5 began backup_late", "65 ended backup_late"])
    }

    @Test func whatIsOverSoonIsNotWorthAWordButALossIsToldAtOnce() {
        var watcher = Watcher()
        watcher.look([late], for: 4)
        watcher.look([], for: 30)
        watcher.look([late, lost], for: 3)
        #expect(watcher.said == ["34 began chunks_lost"])
    }

    @Test func whatLastsIsToldAgainLessAndLess() {
        var watcher = Watcher()
        watcher.look([late], for: 24 * 60 * 20)
        let days = watcher.said.dropFirst().map { (Int($0.prefix { $0 != " " }) ?? 0) / 1440 }
        #expect(days == [1, 3, 7, 15])
        watcher.rule.remind = .zero
        watcher.look([late], for: 24 * 60 * 20)
        #expect(watcher.said.count == 5)
    }

    @Test func aRestartNeitherRepeatsNorForgets() throws {
        var watcher = Watcher()
        watcher.look([late], for: 10)
        try watcher.restart()
        // It does not know yet what it will find.
        watcher.look([], for: 2)
        watcher.look([late], for: 10)
        #expect(watcher.said == ["5 began backup_late"])
        // It began and ended while nobody looked: the new process says the end.
        watcher.now += Self.day / 2
        try watcher.restart()
        watcher.look([], for: 10)
        #expect(watcher.said == ["5 began backup_late", "27 ended backup_late"])
        // Every minute another process: no reminder before its time.
        watcher.look([late], for: 6)
        for _ in 0..<60 {
            try watcher.restart()
            watcher.look([late], for: 1)
        }
        #expect(watcher.said.count == 3)
    }

    @Test(arguments: [1, 3, 6, 10, 30, 100]) func whatComesAndGoesDoesNotFlood(_ minutes: Int) {
        var watcher = Watcher()
        for _ in 0..<(24 * 60 / minutes / 2) {
            watcher.look([late], for: minutes)
            watcher.look([], for: minutes)
        }
        // But it is told, however short it lasts each time.
        #expect((1...14).contains(watcher.said.count), "\(watcher.said)")
    }

    @Test func whatGetsWorseIsToldAgainAndWhatGetsBetterIsNotOver() {
        func silent(_ severity: Finding.Severity) -> Finding { Finding(severity, .holderSilent, of: "nas", "away") }
        var watcher = Watcher()
        watcher.rule.severities.insert(.note)
        watcher.look([silent(.note)], for: 10)
        watcher.look([silent(.attention)], for: 10)
        watcher.look([silent(.note)], for: 10)
        watcher.look([], for: 10)
        #expect(watcher.said == ["5 began holder_silent", "10 began holder_silent", "35 ended holder_silent"])
    }

    /// During a backup many chunks are on fewer holders than wanted, for a moment each.
    @Test func whatCannotBeSaidNowIsNeitherThereNorOver() {
        let below = Finding(.attention, .chunksBelowQuorum, "12 chunks are on fewer than 3 holders")
        var watcher = Watcher()
        watcher.look([below], for: 60, undecided: [.chunksBelowQuorum])
        #expect(watcher.said.isEmpty)
        watcher.look([below], for: 10)
        watcher.look([], for: 30, undecided: [.chunksBelowQuorum])
        #expect(watcher.said == ["65 began chunks_below_quorum"])
        watcher.look([], for: 6)
        #expect(watcher.said.count == 2)
    }

    @Test func twoOfAKindAreTold() {
        var watcher = Watcher()
        watcher.look([late, Finding(.attention, .backupLate, of: "photos", "late, too")], for: 10)
        #expect(watcher.said.count == 2)
    }

    @Test func aClockThatWasSetBackPutsNothingOff() {
        var watcher = Watcher()
        watcher.look([late], for: 10)
        watcher.now -= 400 * Self.day
        watcher.look([late], for: 24 * 60 + 1)
        watcher.look([], for: 10)
        #expect(watcher.said.map { $0.split(separator: " ")[1] } == ["began", "lasts", "ended"])
    }

    @Test func aRuleTakesTheWordsThatThereAre() throws {
        let rule = try #require(TellRule(on: ["backup_failed", "backup.finished"], after: .zero, remind: .zero))
        #expect(rule.wants(Finding(.attention, .backupFailed, "")) && !rule.wants(late) && !rule.tellsEnds)
        #expect(rule.events == [.backupFinished])
        for word in ["good", "backup", "file.unread", ""] {
            #expect(TellRule(on: [word], after: .zero, remind: .zero) == nil, "\(word)")
        }
        for word in TellRule.words { #expect(TellRule(on: [word], after: .zero, remind: .zero) != nil) }
        #expect(Set(TellRule.words).count == TellRule.words.count)
    }
}
