import QuloudServices
import Testing

@Suite struct ByteSizeTests {
    @Test(
        arguments: [
            ("0", 0), ("4096", 4096), ("20 GiB", 20 << 30), ("20GiB", 20 << 30), ("512 mib", 512 << 20), ("1 kB", 1000),
            ("1.5 TB", 1_500_000_000_000), ("0.5 KiB", 512), ("7 B", 7), ("9223372036854775807", Int.max),
            ("200G", 200 << 30), ("10 G", 10 << 30), ("1.5T", 3 << 39), ("1,5 TB", 1_500_000_000_000),
            ("200 GB", 200_000_000_000), ("1,000,000", 1_000_000), ("1,000.5 kB", 1_000_500), ("1.000,5 kB", 1_000_500),
            ("0,500 kB", 500), ("1.500 kB", 1500),
        ] as [(String, Int)])
    func sizesAreRead(text: String, bytes: Int) throws { #expect(try ByteSize.read(text) == bytes) }

    @Test(arguments: ["", " ", "GiB", "-1", "+1", "1.5", "1.", ".5 GiB", "1.2.3 GiB", "1e3", "20 gigs", "٣ GiB"])
    func otherTextIsRefused(text: String) {
        let problem = #expect(throws: InputProblem.self) { try ByteSize.read(text) }
        #expect(problem?.complaint.hasPrefix("is not a size") == true)
    }

    @Test(arguments: ["9223372036854775808", "9000000 TiB", "99999999999999999999.5 TiB"])
    func anOverflowIsRefused(text: String) {
        #expect(throws: InputProblem("is too large")) { try ByteSize.read(text) }
    }

    @Test func aCommaBeforeThreeDigitsNamesBothReadings() {
        let problem = #expect(throws: InputProblem.self) { try ByteSize.read("1,500 GB") }
        #expect(problem?.complaint.hasPrefix("could mean 1500 or 1.500") == true)
    }

    @Test func aSmallNumberWithoutAUnitGetsAWarning() {
        #expect(ByteSize.doubt(about: "500")?.contains("means 500 bytes") == true)
        for text in ["0", "500 B", "500G", "20000000000"] { #expect(ByteSize.doubt(about: text) == nil) }
    }

    @Test func spellingDoesNotMatter() throws {
        let units: [(spellings: [String], bytes: Int)] = [
            (["kB", "kilobyte", "kilobytes"], 1000), (["MB", "MByte", "megabytes"], 1_000_000),
            (["TB", "terabytes"], 1_000_000_000_000), (["K", "Ki", "KiB", "kibibytes"], 1024),
            (["G", "Gi", "GiB", "gibibyte"], 1 << 30), (["T", "TiB"], 1 << 40),
        ]
        let typist = Typist(seed: 1)
        for _ in 0..<1000 {
            let (unit, quarters) = (typist.pick(units), typist.int(in: 0..<4000))
            let (text, bytes) = (typist.typing(quarters: quarters, unit.spellings), quarters * unit.bytes / 4)
            #expect(try ByteSize.read(text) == bytes, "\(text)")
        }
    }

    @Test func writtenSizesReadBack() throws {
        let typist = Typist(seed: 2)
        let factors: [Int] = [1, 1000, 1024, 1_000_000, 1 << 20, 1_000_000_000, 1 << 30, 1 << 40]
        let drawn = (0..<1000).map { _ in typist.int(in: 0..<5000) * typist.pick(factors) }
        for bytes in drawn + [0, Int.max] { #expect(try ByteSize.read(ByteSize.text(bytes)) == bytes) }
    }
}
