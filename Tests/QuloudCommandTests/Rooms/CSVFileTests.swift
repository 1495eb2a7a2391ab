import FoundationEssentials
import QuloudBFV
import QuloudCore
import QuloudRooms
import QuloudSystem
import Testing

private let engineFolder = ProcessInfo.processInfo.environment["QULOUD_TEST_BFV"] ?? ""

/// Whole files, split by the real engine.
@Suite(.enabled(if: FileManager.default.fileExists(atPath: engineFolder + "/pyvenv.cfg"), "the BFV engine is missing"))
struct CSVFileTests {
    private func table(
        _ bytes: [UInt8], _ reading: TableReading = TableReading(category: "kind", amount: "cents"),
        in encoding: CodePage? = nil
    ) async throws -> PlainTable {
        let engine = BFVProgram(folder: engineFolder, otherwise: engineFolder, timeout: .seconds(600))
        return try await CSVFile(bytes, encoding: encoding).table(reading, BFV(engine))
    }

    private static let plain = "kind,cents\ncafé,1234.50\nrent,-3\nCAFÉ,0.25"
    private static let files: [[UInt8]] =
        [
            plain,
            "\u{FEFF}Expenses, 2027;\r\n\r\nKIND;Cents\r\ncafé;1.234,50\r\n;\r\nrent;-3\r\ncafé;0,25\r\n\r\n",
            "note\t Cents \tKind\na;b,c\t1234,5\tcafé\n\t-3\trent\n\t0,25\tcafé\n",
            "sep=,\rkind,cents,note\r\"café\", \"1,234.50\",\"a\n\"\"b\"\"\"\rrent,(3)\rcafé,.25,\r",
        ].map { Array($0.utf8) } + [
            [0xFF, 0xFE] + plain.utf16.flatMap { [UInt8($0 & 255), UInt8($0 >> 8)] },
            plain.unicodeScalars.map { UInt8($0.value) },
        ]

    @Test(arguments: [("\n", 2_000_000, "rows"), (",", 8_000_001, "8,000,000 cells")])
    func aFileBeyondALimitIsRefusedByName(filler: String, count: Int, limit: String) {
        let refusal = #expect(throws: Failure.self) {
            try CSVFile(Array(("a" + String(repeating: filler, count: count)).utf8))
        }
        #expect(refusal?.message.contains(limit) == true)
    }

    @Test func aLegacyEncodingIsFoundByTheColumnsNamesOrNamed() async throws {
        // Windows-1250, written as Latin-1.
        let bytes = "Komu;Èástka;cents\nØezník;-1,50;1\n".unicodeScalars.map { UInt8($0.value) }
        let found = try await table(bytes, TableReading(category: "Komu", amount: "částka"))
        #expect(found.shape.categories == ["Řezník"] && found.doubts.first?.contains("Windows-1250") == true)
        let named = try await table(bytes, TableReading(category: "Komu", amount: "cents"), in: CodePage("cp1250"))
        #expect(named.shape.categories == ["Řezník"] && named.doubts.isEmpty)
        #expect(throws: Failure.self) { try CSVFile(bytes, encoding: CodePage("utf-8")) }
    }

    @Test(arguments: ["1/2/27,-1.50,a;b\n1/3/27,4,c\n", "1.2.27;-1,50;\"a;b\"\n1.3.27;4;c\n"])
    func aFileWithoutAHeaderKeepsItsFirstRow(text: String) async throws {
        var reading = TableReading(category: "3", amount: "2")
        reading.hasHeader = false
        let table = try await table(Array(text.utf8), reading)
        #expect(table.shape.categories == ["a;b", "c"] && table.amounts == [-15, 40])
    }

    @Test(arguments: files.indices) func spreadsheetsFilesMeanTheSame(index: Int) async throws {
        let table = try await table(Self.files[index])
        #expect(table.shape.categories == ["café", "rent"] && table.categories == [0, 1, 0])
        #expect(table.amounts == [123_450, -300, 25] && table.shape.scale == 2)
    }

    @Test(arguments: [
        ("Title\n\nkind;cents;note\nfood;1;\"a\nb\"\n\nfood;1,234;\n", #"row 6: "1,234" is ambiguous"#),
        ("kind,cents\nfood,1\nfood,12,50\n", "row 3: it has 3 cells"),
        ("kind,cents\nfood,1\n\"food,2\n", "row 3: unexpected end of data"),
        ("kind,cents,Cents\nfood,1,2\n", "row 1: several columns are named cents"),
        ("type,euros\nfood,1\n", "no row has the columns kind and cents"),
        ("PK\u{3}\u{4}\u{14}\0\u{6}\0", "the file is not CSV text"),
    ])
    func aRefusalNamesTheSpreadsheetsRow(text: String, message: String) async throws {
        let failure = try await #require(throws: Failure.self) { try await table(Array(text.utf8)) }
        #expect(failure.message.hasPrefix(message))
    }
}
