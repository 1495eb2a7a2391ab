import QuloudServices
import Testing

@Suite struct RateTextTests {
    @Test(
        arguments: [
            ("2 Mb/s", 250_000), ("20 Mbps", 2_500_000), ("20 mbps", 2_500_000), ("2 Mbit", 250_000),
            ("2 MB/s", 2_000_000), ("2 MBps", 2_000_000), ("2,5 MB/s", 2_500_000), ("1 MiB per second", 1_048_576),
        ] as [(String, Double)])
    func ratesAreRead(text: String, bytes: Double) throws {
        let rate = try RateText(text)
        #expect(rate.bytesPerSecond == bytes)
        #expect(rate.doubt == nil)
    }

    @Test(arguments: ["2M", "2 M/s", "2 MBPS", "2 mb"])
    func bitsOrBytesNamesBothReadings(text: String) {
        let problem = #expect(throws: InputProblem.self) { try RateText(text) }
        #expect(problem?.complaint == #"could mean bits or bytes: write "2 Mbit/s" or "2 MB/s""#)
    }

    @Test func lowerCaseMeansBytesWithAWarning() throws {
        let rate = try RateText("2 mb/s")
        #expect(rate.bytesPerSecond == 2_000_000)
        #expect(rate.doubt?.contains("could mean bits or bytes") == true)
    }

    @Test(arguments: ["", "2", "2/s", "fast", "Mbit/s", "-2 MB/s", "2 MB/h", "99999999 PB/s"])
    func otherTextIsRefused(text: String) { #expect(throws: InputProblem.self) { try RateText(text) } }

    /// Letter case tells "Mb" from "MB", so only units that are spelled out take part.
    @Test func spellingDoesNotMatter() throws {
        let units: [(spellings: [String], bytes: Double)] = [
            (["kbit/s", "kilobits/sec"], 125), (["Mbit/s", "Mbits/second", "megabit per second"], 125_000),
            (["MByte/s", "megabytes per second"], 1_000_000), (["MiByte/s", "mebibytes/s"], 1_048_576),
        ]
        let typist = Typist(seed: 5)
        for _ in 0..<1000 {
            let (unit, quarters) = (typist.pick(units), typist.int(in: 1..<4000))
            let (text, bytes) = (typist.typing(quarters: quarters, unit.spellings), Double(quarters) * unit.bytes / 4)
            #expect(try RateText(text).bytesPerSecond == bytes, "\(text)")
        }
    }
}
