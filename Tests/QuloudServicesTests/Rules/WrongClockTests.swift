import QuloudCore
import QuloudHolder
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudPresentation
@testable import QuloudServices

/// No stored time postpones work or silences an alarm, whatever the clock did when it was stored.
@Suite(.virtualTime) struct WrongClockTests {
    enum Fault: CaseIterable {
        case wasAhead, wasBehind, jumps

        /// How far the clock is off in each stretch of time. It is right afterwards.
        var errors: [Duration] {
            switch self {
            case .wasAhead: [Home.day * 330]
            case .wasBehind: [Home.day * -330]
            case .jumps: [Home.day * -330, Home.day * 700, Home.day * 100]
            }
        }
    }

    enum StoredTime: CaseIterable {
        case backup, backupByHand, failedBackup, drill, firstBackupWithoutDrill, audit, proof, pause, custodyEntry
        case unsavedSettings, failingChannel, absentOwner, metric, hold
    }

    struct Row {
        /// Stores the time, by the wrong clock.
        let store: () async throws -> Void
        /// What may pass by the right clock before the work is due or the alarm is raised.
        let patience: Duration
        let hasCome: () async throws -> Bool
    }

    private func row(_ time: StoredTime, in home: Home) async throws -> Row {
        home.settings.drillWithin = Home.day * 30
        if time != .backupByHand { home.sets[0].schedule = try Schedule("daily") }
        let owner = try await home.node().owner()
        let context = owner.context
        var text: TimeText { TimeText(now: home.time.now.milliseconds, isUTC: true) }
        func backUp() async throws { try await home.backUp() }
        func alarms(_ name: Finding.Name) async throws -> Bool { try await home.alarms().contains { $0.name == name } }
        func isDue() async throws -> Bool {
            let next = owner.sets.next(home.sets[0], among: try await home.catalog.snapshots(), now: home.time.now)
            return try #require(next).advanced(by: .seconds(120)) <= home.time.now
        }
        func audit() async throws {
            try await backUp()
            try await home.perform(AuditRequest())
        }
        var since: Int64 = 0
        switch time {
        case .backup:
            return Row(store: backUp, patience: Home.day * 2) {
                try await [alarms(.backupLate), isDue()] == [true, true]
            }
        case .backupByHand: return Row(store: backUp, patience: Home.day * 36) { try await alarms(.backupsOld) }
        case .failedBackup:
            home.commands.outcomes.set([home.sets[0].before: (1, "")])
            return Row(store: { try? await backUp() }, patience: .seconds(3700)) {
                owner.sets.next(home.sets[0], among: [], now: home.time.now).map { $0 <= home.time.now } == true
            }
        case .drill:
            let drill = {
                try await backUp()
                try await home.perform(DrillRequest(files: 1))
            }
            return Row(store: drill, patience: Home.day * 31) { try await alarms(.drillOld) }
        case .firstBackupWithoutDrill:
            return Row(store: backUp, patience: Home.day * 31) { try await alarms(.drillOld) }
        case .audit:
            return Row(store: audit, patience: Home.day * 30) {
                try await home.lookAround()
                guard try await Audit.isDue(context) else { return false }
                // Once, and not for ever.
                _ = try await owner.audit(.due) { _ in }
                return try await !Audit.isDue(context)
            }
        case .proof:
            return Row(store: audit, patience: Home.day * 30) {
                func isProved() async throws -> Bool {
                    let replicas = try await home.catalog.replicas(after: nil, on: nil, limit: 1)
                    return SurplusRule.isProved(by: replicas, at: home.time.now)
                }
                guard try await !isProved() else { return false }
                try await home.perform(AuditRequest())
                return try await isProved()
            }
        case .pause:
            let pause = { try owner.background.pause(until: home.time.now.advanced(by: .seconds(7200))) }
            return Row(store: pause, patience: .seconds(7201)) { owner.background.hold == nil }
        case .custodyEntry, .unsavedSettings:
            var settings: [UInt8] = []
            let propose = {
                try await backUp()
                settings.append(1)
                try await owner.propose(settings: settings)
            }
            return Row(store: propose, patience: .seconds(7200)) {
                guard time == .custodyEntry else {
                    let gaps = try await owner.recoveryGaps(settings: settings)
                    return gaps.map { $0.finding(text) }.worst == .attention
                }
                try await owner.writeCustody(olderThan: .seconds(3600))
                return try await home.catalog.proposals(limit: 1).isEmpty
            }
        case .failingChannel:
            return Row(store: { since = home.time.now.milliseconds }, patience: .seconds(901)) {
                var report = try await home.perform(StatusRequest())
                report.hookProblems = [HookProblem(name: "mail", since: since, text: "refused", waiting: 1)]
                return report.examined(text).findings.contains { $0.name == .messagesStuck }
            }
        case .metric:
            return Row(store: backUp, patience: Home.day * 4) {
                let lines = try await home.perform(StatusRequest()).metrics(version: "1", text).split(separator: "\n")
                let sample = lines.first { $0.hasPrefix("quloud_last_snapshot_timestamp_seconds") }
                let seconds = try #require(sample?.split(separator: " ").last.flatMap { Double($0) })
                // An alert on its age.
                return Double(home.time.now.seconds) - seconds > 3 * 86_400
            }
        case .hold:
            let held = try await home.backUp().snapshot
            let delete = {
                for number in 0..<12 { home.tree.remove("/home/file\(number)") }
                try await backUp()
            }
            return Row(store: delete, patience: Home.day) {
                try await backUp()
                home.time.live(Hold.span + Home.day)
                try await backUp()
                return try await !home.snapshots().contains(held)
            }
        case .absentOwner:
            let absences = Absences()
            let hear = { try absences.heard(.numbered(1), within: Home.day * 3, at: home.time.now) }
            return Row(store: hear, patience: Home.day * 4) {
                absences.missed(at: home.time.now, listeningFor: Home.day * 4).count == 1
            }
        }
    }

    @Test(arguments: StoredTime.allCases, Fault.allCases)
    func itsTimeComesAllTheSame(time: StoredTime, fault: Fault) async throws {
        try await Home.with { home in
            let row = try await row(time, in: home)
            for error in fault.errors {
                home.time.pass(error)
                try await row.store()
                home.time.pass(.zero - error)
            }
            home.time.live(row.patience)
            #expect(try await row.hasCome())
        }
    }

    @Test func aClockThatIsBehindShortensNoHold() {
        let takenAt = Timestamp(seconds: 1_800_000_000)
        let hold = Hold(until: takenAt.advanced(by: Hold.span + Home.day), files: 1, bytes: 1)
        #expect(hold.corrected(at: takenAt.advanced(by: Home.day * -330), takenAt: takenAt) == nil)
        #expect(hold.corrected(at: takenAt.advanced(by: Home.day), takenAt: takenAt) == nil)
    }

    @Test(arguments: [Duration.seconds(1), Home.day * 330])
    func nothingThatHasHappenedIsToldInTheFuture(error: Duration) async throws {
        try await Home.with { home in
            let time = TimeText(now: home.time.now.milliseconds, isUTC: true)
            home.time.pass(error)
            try await home.backUp()
            try await home.perform(AuditRequest())
            try await home.perform(DrillRequest(files: 1))
            var report = try await home.perform(StatusRequest())
            report.owner?.nextAudit = nil
            report.owner?.recoverability?.keptUntil = nil
            let text = report.examined(time).text(time)
            #expect(text.firstMatch(of: /in a moment|\bin (\d+ s|3[23]\d d)/) == nil, "\(text)")
        }
    }
}
