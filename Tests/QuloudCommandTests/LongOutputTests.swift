import QuloudBrowsing
import QuloudCore
import QuloudPresentation
import QuloudRuntime
import Synchronization
import Testing

@testable import QuloudDaemon
@testable import QuloudRuntime
@testable import QuloudServices
@testable import quloud

@Suite struct LongOutputTests {
    private let columns: [(title: String, alignment: Table.Alignment)] = [
        ("a", .left), ("size", .right), ("path", .left),
    ]

    @Test(arguments: [1, 5000, Int.max]) func aSpooledTableLooksLikeAnyOther(memoryMax: Int) throws {
        var table = Table(columns)
        var spooled = SpooledTable(TableLayout(columns), in: "/tmp", memoryMax: memoryMax)
        for number in 0..<2000 {
            let row = [number % 3 == 0 ? "" : "é\t", "\(number * number)", String(repeating: "ü", count: number % 200)]
            table.add(row)
            spooled.add(row)
        }
        var text = ""
        try spooled.write { text += $0 }
        #expect(text == table.text)
    }

    @Test func aTableThatCannotBeSpooledFailsInsteadOfLosingRows() {
        var spooled = SpooledTable(TableLayout(columns), in: "/nonexistent", memoryMax: 1)
        spooled.add(["one"])
        #expect(throws: Failure.self) { try spooled.write { Issue.record("wrote \($0)") } }
    }

    @Test func aListingThatStartsOverRepeatsNothing() {
        let entries = (0..<7).map {
            EntryReport(kind: .file, path: RawText("/\($0)"), mode: 0, user: 0, group: 0, size: 0, modified: 0)
        }
        var progress = ListingProgress()
        var shown: [EntryReport] = []
        for batch in [0..<2, 2..<4, 0..<3, 3..<6, 6..<7] { shown += progress.unseen(in: Array(entries[batch])) }
        #expect(shown == entries)
    }

    private final class Restarting: OperationRunner {
        let calls = Mutex(0)

        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            let call = calls.withLock { calls in
                calls += 1
                return calls
            }
            guard call > 1, let report = ByteBlock([1]) as? Wanted.Report else { throw Failure.starting }
            return report
        }
    }

    /// Passed on, the error would run the whole command again.
    @Test func aDumpGoesOnWhereItWasAfterAReload() async throws {
        let request = ContentsRequest(snapshot: "3f", path: "/", from: nil)
        #expect(try await PatientNode(node: Restarting()).perform(request) { _ in } == ByteBlock([1]))
    }
}
