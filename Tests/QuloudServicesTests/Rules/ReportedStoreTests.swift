import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// The report of some work does not call a store behind while other work is handing it a new head.
@Suite(.virtualTime) struct ReportedStoreTests {
    /// Audits while a new head takes `delay` to reach the stores. Returns whether each is reported as up to date.
    private func audit(besideHeadOf delay: Duration) async throws -> [Bool] {
        var current: [Bool] = []
        try await ChoosingHome.with { choosing, home in
            try await home.backUp("docs")
            let (owner, isWritten) = (try await choosing.owner, Latest(false))
            async let saving: Void = owner.changingHistory({ _ in }) {
                let written = try await HistoryWriter(owner.context).write(.keep)
                isWritten.set(true)
                try await owner.context.time.sleep(for: delay)
                try await HeadKeeper(owner.context).spread(written.head)
            }
            try await isWritten.wait { $0 }
            current = try await home.perform(AuditRequest()).stores?.map(\.isCurrent) ?? []
            try await saving
        }
        return current
    }

    @Test func aReportWaitsForTheHead() async throws {
        #expect(try await audit(besideHeadOf: .seconds(10)) == [true, true])
    }

    @Test func aHeadThatTakesLongHoldsUpNoReport() async throws {
        #expect(try await audit(besideHeadOf: .seconds(600)) == [false, false])
    }
}
