import QuloudCore
import QuloudRooms
import Testing

@Suite struct TableReadingTests {
    /// The header is row 1.
    private func table(_ rows: [[String]], mark: Amount.Mark? = nil) throws(Failure) -> PlainTable {
        try TableReading(category: "kind", amount: "cents", mark: mark)
            .table(of: CSVRows([["Kind", "Cents"]] + rows), header: 0)
    }

    private static let understood: [([String], [Int], Int)] = [
        (["12", "-3", "+4", "−5", "(6)", "7-", " 8 ", "009"], [12, -3, 4, -5, -6, -7, 8, 9], 0),
        (["1.234,50", "0,25", "1.000"], [123_450, 25, 100_000], 2),
        (["1,234.5", "1,000", ".5"], [12345, 10000, 5], 1),
        (["1 234,5", "1\u{202F}000", "1'000"], [12345, 10000, 10000], 1),
        (["€ 5", "-€6", "7 €", "8"], [5, -6, 7, 8], 0),
        (["0,125", "1,234"], [125, 1234], 3),
        (["1,234,567", "1,234"], [1_234_567, 1234], 0),
        (["4294967295.00", "-2147483648"], [4_294_967_295, -2_147_483_648], 0),
    ]

    @Test(arguments: understood) func amountsAreExact(cells: [String], amounts: [Int], scale: Int) throws {
        let table = try table(cells.map { ["food", $0] })
        #expect(table.amounts == amounts && table.shape.scale == scale)
    }

    @Test func theDecimalOptionSettlesWhatIsAmbiguous() throws {
        #expect(try table([["a", "1,234"]], mark: .point).shape.scale == 0)
        #expect(try table([["a", "1,234"]], mark: .comma).shape.scale == 3)
        #expect(throws: Failure.self) { try table([["a", "1,5"]], mark: .point) }
    }

    @Test(arguments: [
        "1e3", "1.2E+10", "12%", "5k", "2027-01-15", "1.2.3", "12,34,56", "--1", "(-1)", "#N/A", "٣",
    ])
    func otherTextIsNoAmount(cell: String) throws {
        let failure = try #require(throws: Failure.self) { try table([["a", "1"], ["a", cell]]) }
        #expect(failure.message == "row 3: \"\(cell)\" is not an amount")
    }

    private static let refused: [([[String]], String)] = [
        ([["a", "1"], [], ["a", "1,234"]], #"row 4: "1,234" is ambiguous"#),
        ([["a", "1.5"], ["a", "1,5"]], #"row 3: "1,5" does not fit the decimal point that row 2 implies"#),
        ([["a", "4294967296"]], #"row 2: "4294967296" is out of range"#),
        ([["a", "-2147483649"]], #"row 2: "-2147483649" is out of range"#),
        ([["a", "99999999999999999999999"]], "is out of range"),
        ([["a", "50000000"], ["a", "0.01"]], "out of range: amounts go from -21474836.48 to 42949672.95"),
        ([["a", "0.30000000000000004"]], "has more than 9 decimals"),
        ([["a", "€1"], ["a", "$1"]], #"row 3: "$1" has another currency than row 2"#),
        ([["a", " "]], "rows with an amount"),
        ([["a", "12", "50"]], "row 2: it has 3 cells, and the header has 2"),
        ((1...2001).map { ["k\($0)", "1"] }, #"row 2002: "k2001" would be category 2001"#),
        ([], "a table needs 1 to"),
    ]

    @Test(arguments: refused) func aRefusalHasItsRowAndReason(rows: [[String]], message: String) throws {
        let failure = try #require(throws: Failure.self) { try table(rows) }
        #expect(failure.kind == .usage && failure.message.contains(message), "\(failure.message)")
    }

    @Test(arguments: [("Totaal", 1), ("合計", 2), ("", 2), ("Total 2026", 2), ("Yhteensä", 10)])
    func aTotalIsLeftOutWithAWarning(label: String, rows: Int) throws {
        let table = try table((1...rows).map { ["k\($0)", "5"] } + [[label, "\(rows * 5)"]])
        #expect(table.amounts.count == rows && table.shape.rows == rows && table.shape.categories.count == rows)
        #expect(table.doubts.first?.hasPrefix("row \(rows + 2) is the total") == true)
    }

    @Test(arguments: [
        [["a", "5"], ["b", "5"]], [["a", "1"], ["b", "2"], ["A", "3"]], [["a", "1"], ["b", "-1"], ["c", "0"]],
        [["a", "1"], ["TotalEnergies", "7"]],
    ])
    func anOrdinaryLastRowCounts(rows: [[String]]) throws { #expect(try table(rows).amounts.count == rows.count) }

    @Test(arguments: [["c", "3"], ["Total:", "4"], ["Consumables", "3"], ["Summer camp", "3"]])
    func aDoubtfulLastRowCountsWithAWarning(last: [String]) throws {
        let table = try table([["a", "1"], ["b", "2"], last])
        #expect(table.amounts.count == 3 && table.doubts.first?.hasPrefix("row 4 is counted, but") == true)
    }

    @Test(arguments: [(TotalRule.Meaning.total, [1, 2]), (.data, [1, 2, 3])])
    func theLastRowOptionSettlesADoubt(meaning: TotalRule.Meaning, amounts: [Int]) throws {
        var reading = TableReading(category: "1", amount: "2")
        reading.lastRow = meaning
        #expect(
            try reading.table(of: CSVRows([["a", "1"], ["b", "2"], ["c", "3"]]), header: nil).amounts == amounts)
    }

    @Test func emptyCellsAreTakenAndReported() throws {
        let table = try table([["wages", "-"], ["", "4"], ["corner \n shop", "7"], ["End of statement"]])
        #expect(table.shape.categories == ["(empty)", "corner shop"] && table.amounts == [4, 7])
        #expect(table.doubts.map { $0.split(separator: ":").last } == [" rows 2, 5", " row 3"])
    }

    @Test(arguments: [(["-12.50", "9", ""], true), (["-12", "50", ""], false), (["1.234", "50", ""], false)])
    func aSeparatorMayEndEveryRowUnlessItCouldHaveSplitTheAmount(cells: [String], isTaken: Bool) {
        let csv = CSVRows([["kind", "cents", "balance"], ["a"] + cells])
        let table = try? TableReading(category: "kind", amount: "cents", mark: .point).table(of: csv, header: 0)
        #expect((table != nil) == isTaken)
    }

    @Test func sumsKeepTheirDecimals() {
        #expect(Amount.text(of: -5, scale: 2, decimals: 2) == "-0.05")
        #expect(Amount.text(of: 125, scale: 1, decimals: 2) == "12.50")
        #expect(Amount.text(of: 0, scale: 0, decimals: 0) == "0")
    }
}
