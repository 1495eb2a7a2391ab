import FoundationEssentials
import QuloudBFV
import QuloudCore
import QuloudRooms
import Testing

private let engineFolder = ProcessInfo.processInfo.environment["QULOUD_TEST_BFV"] ?? ""

/// Rows that give a wrong sum if they are taken at face value.
struct MisleadingRowTests {
    private let reading = TableReading(category: "kind", amount: "cents")

    private func table(_ rows: [String]...) throws -> PlainTable {
        try reading.table(of: CSVRows([["kind", "cents"]] + rows), header: 0)
    }

    @Test func categoriesThatLookTheSameAreOne() throws {
        let table = try table(["a b", "1"], ["\u{FEFF}a b", "2"], ["a\u{A0}b", "3"], ["Ａ  b\u{200B}", "4"])
        #expect(table.shape.categories == ["a b"] && table.categories == [0, 0, 0, 0])
    }

    @Test func aCurrencyMayStandOutsideTheParentheses() throws {
        #expect(try table(["a", "$(12.34)"], ["a", "$ (1.00)"], ["a", "($2.00)"]).amounts == [-1234, -100, -200])
        #expect(AmountCell("(12") == nil && AmountCell("(-12)") == nil)
    }

    @Test func aCodeInOnlySomeRowsIsRefused() throws {
        let failure = try #require(throws: Failure.self) { try table(["a", "10.00 DBT"], ["a", "5.00"]) }
        #expect(failure.message == #"row 3: "5.00" lacks the DBT of row 2"#)
    }

    @Test(.enabled(if: !engineFolder.isEmpty, "the BFV engine is missing"))
    func rowsBetweenStrayQuotationMarksAreReported() async throws {
        let bfv = BFV(BFVProgram(folder: engineFolder, otherwise: engineFolder, timeout: .seconds(600)))
        let file = "kind,cents,note\na,1,\"two\nlines, that is all\"\na,1,\"12 inch\na,2,x\na,4,pipe 3\"\n"
        let table = try await CSVFile(Array(file.utf8)).table(reading, bfv)
        #expect(table.amounts == [1, 1] && table.doubts.map { $0.prefix(6) } == ["row 3:"])
    }
}
