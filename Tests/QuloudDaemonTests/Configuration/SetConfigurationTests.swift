import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudOwner
import QuloudServices
import Testing

@Suite struct SetConfigurationTests {
    private func resolve(_ text: String) throws(ConfigurationError) -> [Configuration.Backup] {
        let file = ConfigurationFile(name: "node.toml", directory: "/etc/quloud", bytes: Array(text.utf8))
        return try Configuration.resolve(file: file, paths: ConfigurationTests.paths).backups
    }

    @Test func setsAreReadInOrderWithTheirPathsMadeAbsolute() throws {
        let sets = try resolve(
            """
            [[backup]]
            name = "photos"
            paths = ["~/Pictures", "/srv/photos", "scans"]
            schedule = "daily 02:30"
            keep = { last = 3, monthly = 12, within = "14d" }
            [owner]
            quorum = 2
            [[backup]]
            name = "mail"
            paths = "/var/mail"
            exclude_larger_than = "1 GiB"
            keep.daily = 7
            """)
        #expect(sets.map(\.name) == ["photos", "mail"])
        #expect(sets[0].paths == ["/home/ada/Pictures", "/srv/photos", "/etc/quloud/scans"])
        #expect(sets[0].keep.last == 3 && sets[0].keep.monthly == 12 && sets[0].keep.within == .seconds(14 * 86_400))
        #expect(sets[1].paths == ["/var/mail"] && sets[1].keep.daily == 7 && sets[1].keep.last == 0)
        let set = BackupSet(sets[1], stores: [])
        #expect(set.leavesOut.filesAbove == 1 << 30 && set.schedule == nil && set.quorum == nil)
    }

    @Test(arguments: [("6min", 360), ("6mo", 180 * 86_400), ("2w", 14 * 86_400), ("1y", 365 * 86_400), ("0m", 0)])
    func keepWithinTakesUnambiguousUnits(text: String, seconds: Int) throws {
        let keep = try resolve("[[backup]]\nname = \"a\"\npaths = \"/a\"\nkeep.within = \"\(text)\"")[0].keep
        #expect(keep.within == .seconds(seconds) && keep.ambiguity == nil)
    }

    /// A rate alone, a list, or a table of hours.
    @Test(arguments: [
        ("up = \"2 Mbit/s\"", ["2 Mbit/s"]),
        ("up = [\"08:00-18:00 2 Mbit/s\", \"20 Mbit/s\"]", ["08:00-18:00 2 Mbit/s", "20 Mbit/s"]),
        (
            "up = { \"08:00-18:00\" = \"2 Mbit/s\", else = \"20 Mbit/s\" }",
            ["08:00-18:00 2 Mbit/s", "20 Mbit/s"]
        ),
    ])
    func ratesAreWrittenInThreeWays(text: String, rates: [String]) throws {
        let file = ConfigurationFile(name: "node.toml", directory: "/", bytes: Array("[limits]\n\(text)".utf8))
        #expect(try Configuration.resolve(file: file, paths: ConfigurationTests.paths).limits.up == rates)
    }

    @Test(arguments: ["up = \"fast\"", "up = 7", "up = { \"08:00\" = \"2 Mbit/s\" }", "up.x = 3"])
    func whatIsNoRateIsRefused(text: String) {
        let file = ConfigurationFile(name: "node.toml", directory: "/", bytes: Array("[limits]\n\(text)".utf8))
        #expect(throws: ConfigurationError.self) {
            _ = try Configuration.resolve(file: file, paths: ConfigurationTests.paths)
        }
    }

    @Test(arguments: [
        ("[[backup]]\npaths = [\"/a\"]", "node.toml:1: [[backup]] needs a name"),
        ("[[backup]]\nname = \"a\"", "\"a\": needs paths"),
        ("[[backup]]\nname = \"a/b\"", "is not a valid name"),
        (
            "[[backup]]\nname = \"a\"\npaths = [\"/a\"]\n[[backup]]\nname = \"a\"\npaths = [\"/b\"]",
            "another set has this name"
        ),
        ("[[backup]]\nschedule = \"sometimes\"", "node.toml:2: [[backup]] schedule: \"sometimes\" is not a schedule"),
        ("[[backup]]\nshedule = \"hourly\"", "did you mean \"schedule\"?"),
        ("[[backup]]\nkeep = { dayly = 7 }", "did you mean \"keep.daily\"?"),
        ("[[backup]]\nkeep = 7", "must be a table, such as keep = { daily = 7"),
        ("[backup]\nname = \"a\"", "double brackets"),
        ("backup = 7", "double brackets"),
        ("backup = [7]", ""),
    ])
    func whatIsWrongIsSaid(text: String, part: String) {
        do throws(ConfigurationError) {
            let sets = try resolve(text)
            #expect(part.isEmpty && sets.isEmpty)
        } catch {
            #expect(error.description.contains(part), "\(error)")
        }
    }
}
