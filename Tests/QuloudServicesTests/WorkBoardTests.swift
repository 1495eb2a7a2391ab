import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudServices

@Suite struct WorkBoardTests {
    @Test func workIsShownWithItsProgressUntilItEnds() async throws {
        let time = ManualTime()
        let board = WorkBoard(time)
        try await board.showing(.backup, "mail", to: { _ in }) { shown in
            shown.waits(for: .audit)
            #expect(board.work.first?.waitsFor == "an audit")
            shown.waits(for: nil)
            var progress = BackupProgress()
            progress.countedBytes = 1000
            for second in 0..<5 {
                progress.securedBytes = Int64(second) * 100
                shown.observer(.backup(progress))
                time.advance(by: .seconds(1))
            }
            let work = try #require(board.work.first)
            #expect(work.kind == .backup && work.set == "mail" && work.waitsFor == nil)
            #expect(work.progress.bytes == 400 && work.perSecond != nil && work.secondsLeft != nil)
            try await board.showing(.restore, to: { _ in }) { _ in
                #expect(board.work.map(\.kind) == [.backup, .restore])
            }
        }
        #expect(board.work.isEmpty)
        await #expect(throws: CancellationError.self) {
            try await board.showing(.audit, to: { _ in }) { _ in throw CancellationError() }
        }
        #expect(board.work.isEmpty)
    }
}
