import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudServices
import Testing

/// Values as people type them, and files as editors save them.
@Suite struct TypedConfigurationTests {
    private static let backup = "[[backup]]\nname = \"a\"\npaths = \"/a\"\n"

    private func resolve(bytes: [UInt8], environment: [String: String] = [:]) throws -> Configuration {
        let file = ConfigurationFile(name: "node.toml", directory: "/etc/quloud", bytes: bytes)
        return try Configuration.resolve(file: file, environment: environment, paths: ConfigurationTests.paths)
    }

    private func resolve(_ text: String, environment: [String: String] = [:]) throws -> Configuration {
        try resolve(bytes: Array(text.utf8), environment: environment)
    }

    private func problem(_ text: String) -> String {
        let error = #expect(throws: ConfigurationError.self) { try resolve(text) }
        return error?.description ?? ""
    }

    private func rate(_ texts: [String]) throws -> Double? { try RateRule(texts).rate(at: Timestamp(milliseconds: 0)) }

    private static let sizes: [(String, Int)] = [
        ("200G", 200 << 30), ("10 G", 10 << 30), ("1.5T", 3 << 39), ("1,5 TB", 1_500_000_000_000),
        ("200 gb", 200_000_000_000), ("500 B", 500),
    ]

    @Test(arguments: sizes) func sizesAreReadWithoutAWarning(text: String, bytes: Int) throws {
        let configuration = try resolve("holder.capacity = \"\(text)\"")
        #expect(configuration.holder.capacity == bytes)
        #expect(configuration.warnings.isEmpty)
    }

    @Test(arguments: ["500", "\"500\""]) func aSmallSizeWithoutAUnitIsAWarning(value: String) throws {
        let configuration = try resolve("[holder]\ncapacity = \(value)")
        let warning = """
            node.toml:2: [holder] capacity: 500 without a unit means 500 bytes; \
            write "500 B" or, for example, "500 GiB"
            """
        #expect(configuration.holder.capacity == 500)
        #expect(configuration.warnings.map(\.description) == [warning])
    }

    @Test(arguments: ["0", "21474836480"]) func zeroAndLargeNumbersNeedNoUnit(value: String) throws {
        #expect(try resolve("holder.capacity = \(value)").warnings.isEmpty)
    }

    private static let rates: [(String, Double)] = [
        ("2 Mb/s", 250_000), ("20 Mbps", 2_500_000), ("2 Mbit/s", 250_000), ("2 MB/s", 2_000_000),
    ]

    @Test(arguments: rates) func aSmallBMeansBits(text: String, bytes: Double) throws {
        let configuration = try resolve("limits.up = \"\(text)\"")
        #expect(try rate(configuration.limits.up) == bytes)
        #expect(configuration.warnings.isEmpty)
    }

    @Test(arguments: ["\"2 mb/s\"", "[\"2 mb/s\"]", "{ else = \"2 mb/s\" }"])
    func aRateInLowerCaseIsBytesWithAWarning(value: String) throws {
        let configuration = try resolve("limits.up = \(value)")
        #expect(try rate(configuration.limits.up) == 2_000_000)
        #expect(configuration.warnings.count == 1)
        #expect(configuration.warnings.first?.description.contains("\"2 Mbit/s\" or \"2 MB/s\"") == true)
    }

    private static let durations: [(String, Int)] = [
        ("6mo", 4320), ("6 months", 4320), ("1y", 8760), ("2w", 336), ("7 days", 168), ("1 h", 1), ("30D", 720),
    ]

    @Test(arguments: durations) func durationsMayBeSpelledOut(text: String, hours: Int) throws {
        let configuration = try resolve("audit.cover_within = \"\(text)\"\n\(Self.backup)keep.within = \"\(text)\"")
        let expected = Duration.seconds(hours * 3600)
        #expect(configuration.audit.coverWithin == expected)
        #expect(configuration.backups[0].keep.within == expected)
        #expect(configuration.warnings.isEmpty)
    }

    @Test func keepingWithinMinutesOrMonthsLoadsAndAsksWhich() throws {
        let configuration = try resolve(Self.backup + "keep.within = \"6m\"")
        let warning = """
            node.toml:4: [[backup]] keep.within: nothing is forgotten, because "6m" could mean minutes or months: \
            write "6min" or "6mo"
            """
        #expect(configuration.backups[0].keep.ambiguity != nil)
        #expect(configuration.warnings.map(\.description) == [warning])
    }

    @Test func minutesAreDoubtedOnlyWhereDaysAreUsual() throws {
        #expect(try resolve("audit.cover_within = \"90m\"").warnings.count == 1)
        #expect(try resolve("fabric.connect_timeout = \"2m\"").warnings.isEmpty)
    }

    @Test(arguments: ["2:30", "Daily 2:30am", "daily at 02:30", "@daily", "every 6 hours", "sat-sun"])
    func ordinarySchedulesAreAccepted(text: String) throws {
        let configuration = try resolve(Self.backup + "schedule = \"\(text)\"")
        #expect(configuration.sets[0].schedule != nil)
    }

    @Test func aWordThatOnlyBeginsLikeADayIsRefused() {
        #expect(problem(Self.backup + "schedule = \"monsoon 03:00\"").contains("is not a schedule"))
    }

    @Test func namesMayHaveInnerSpaces() throws {
        let configuration = try resolve("[[backup]]\nname = \"My Documents\"\npaths = \"/a\"\ntags = \"Ben NAS\"")
        #expect(configuration.backups[0].name == "My Documents")
        #expect(configuration.backups[0].tags == ["Ben NAS"])
    }

    @Test(arguments: [" a", "a ", "a\\tb"]) func otherWhiteSpaceInANameIsRefused(name: String) {
        #expect(problem("[[backup]]\nname = \"\(name)\"\npaths = \"/a\"").contains("is not a valid name"))
    }

    @Test(arguments: [
        #""Ada <ada@example.org>, ben@example.org""#, #""ada@example.org; ben@example.org""#,
        #""ada@example.org ben@example.org""#, #"["Ada <ada@example.org>", "ben@example.org"]"#,
    ])
    func mailMayGoToSeveralRecipients(value: String) throws {
        let mail = try resolve("[[notify]]\nmail = \(value)").notifies[0].mail
        #expect(try MailAddresses(mail).recipients.map(\.address) == ["ada@example.org", "ben@example.org"])
    }

    @Test(arguments: [
        ("owner.quorum = \"2\"", "owner.quorum = 2"), ("holder.enabled = \"No\"", "holder.enabled = false"),
        ("owner.excludes = \"*.tmp\"", "owner.excludes = [\"*.tmp\"]"),
        ("log.level = \"DEBUG\"", "log.level = \"debug\""),
    ])
    func looseFormsMeanTheSameAsCleanOnes(loose: String, clean: String) throws {
        #expect(try resolve(loose) == resolve(clean))
    }

    @Test(arguments: ["“attic”", "‘attic’", "„attic“", "\"attic”"])
    func typographicQuotesAreNamed(value: String) {
        let message = problem("[node]\nlabel = \(value)\n")
        #expect(message.hasPrefix("node.toml:2: not valid TOML: "), "\(message)")
        #expect(message.contains("is a typographic quote"), "\(message)")
    }

    @Test func typographicQuotesInStringsAndCommentsAreText() throws {
        #expect(try resolve("node.label = \"Ada’s\" # “home”").node.label == "Ada’s")
        #expect(!problem("node.label = \"Ada’s\" x # “home”").contains("typographic"))
    }

    @Test func aValueWithAUnitNeedsQuotes() {
        #expect(problem("[holder]\ncapacity = 20 GiB\n").contains("need quotes"))
    }

    @Test func byteOrderMarksUTF16AndCRLFChangeNothing() throws {
        let text = "[node]\nlabel = \"Küche\"\n[owner]\nquorum = 2\n"
        let expected = try resolve(text)
        let windows = text.replacing("\n", with: "\r\n")
        for variant in [windows, "\u{FEFF}" + windows] {
            let units = variant.utf16.map { (high: UInt8($0 >> 8), low: UInt8($0 & 0xFF)) }
            let little: [UInt8] = units.flatMap { [$0.low, $0.high] }
            let big: [UInt8] = units.flatMap { [$0.high, $0.low] }
            for bytes in [Array(variant.utf8), little, big] { #expect(try resolve(bytes: bytes) == expected) }
        }
    }

    @Test func environmentVariablesTakeTheSameSpellings() throws {
        let configuration = try resolve(
            "",
            environment: [
                "QULOUD_HOLDER_CAPACITY": "1,5 TB", "QULOUD_HOLDER_ENABLED": "Off", "QULOUD_OWNER_QUORUM": " 2 ",
                "QULOUD_OWNER_LEASE": "6 months", "QULOUD_LOG_FORMAT": "JSON", "QULOUD_LIMITS_UP": "1,5 MB/s",
                "QULOUD_LIMITS_DOWN": "08:00-18:00 2 Mbit/s,20 Mbps", "QULOUD_FABRIC_BROKER": "nats://a:1, nats://b:2",
            ])
        #expect(configuration.holder.capacity == 1_500_000_000_000)
        #expect(!configuration.holder.enabled)
        #expect(configuration.owner.quorum == 2)
        #expect(configuration.owner.lease == .seconds(180 * 86_400))
        #expect(configuration.log.format == .json)
        #expect(try rate(configuration.limits.up) == 1_500_000)
        #expect(configuration.limits.down == ["08:00-18:00 2 Mbit/s", "20 Mbps"])
        #expect(configuration.fabric.broker == .urls(["nats://a:1", "nats://b:2"]))
        #expect(configuration.warnings.isEmpty)
    }

    @Test func aDoubtfulVariableIsNamed() throws {
        let warnings = try resolve("", environment: ["QULOUD_HOLDER_CAPACITY": "500"]).warnings
        #expect(warnings.map { $0.description.hasPrefix("QULOUD_HOLDER_CAPACITY: ") } == [true])
    }
}
