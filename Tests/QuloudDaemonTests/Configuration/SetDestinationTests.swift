import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct SetDestinationTests {
    private let paths = ConfigurationTests.paths

    private static func store(_ name: String, _ digit: String) -> String {
        "[[store]]\nname = '\(name)'\nplace = '/mnt/\(name)'\nid = '\(String(repeating: digit, count: 64))'\n"
    }

    private static func text(to: String) -> String {
        store("usb", "a") + store("attic", "b") + "[[backup]]\nname = 'films'\npaths = ['/films']\nto = \(to)\n"
    }

    private func resolve(_ text: String) throws(ConfigurationError) -> Configuration {
        try Configuration.resolve(
            file: ConfigurationFile(name: "f", directory: "/", bytes: Array(text.utf8)), paths: paths)
    }

    private func withFile(_ text: String, _ body: (String) throws -> Void) async throws {
        try await withTemporaryFolder { (folder: String) async throws -> Void in
            let file = folder + "/node.toml"
            try AtomicFile.write(Array(text.utf8), to: Array(file.utf8), permissions: 0o600, replacing: true)
            try body(file)
        }
    }

    @Test func namesBecomeStoreIDs() throws {
        let usb = try #require(NodeID(hex: String(repeating: "a", count: 64)))
        let reach = try resolve(Self.text(to: "['usb', '@members']")).sets[0].reach
        #expect(reach == .only(stores: [usb], members: true) && Reach(tags: reach.tags + ["holiday"]) == reach)
    }

    @Test(arguments: [
        ("['ubs']", "did you mean \"usb\""), ("['usb', 'usb']", "twice"), ("[]", "is empty"),
        ("['members']", "\"@members\""), ("['']", "is not a destination"),
    ])
    func aWrongListIsRefused(to: String, said: String) {
        let error = #expect(throws: ConfigurationError.self) { try resolve(Self.text(to: to)) }
        #expect(error?.problems.contains { $0.message.contains(said) } == true, "\(String(describing: error))")
    }

    @Test func aStoreLeavesTheSetsUnlessItIsALastDestination() async throws {
        try await withFile(Self.text(to: "['usb', 'attic']")) { file in
            do {
                var edit = try ConfigurationEdit(file)
                try edit.removeDestination("attic", paths)
                #expect(try edit.save(paths).backups[0].to == ["usb"])
            }
            var edit = try ConfigurationEdit(file)
            let refusal = #expect(throws: Failure.self) { try edit.removeDestination("usb", paths) }
            #expect(refusal?.message.contains("only destination of films") == true)
        }
    }

    @Test func aNameBelongsToOneSet() async throws {
        try await withFile(Self.text(to: "['usb']") + "[[backup]]\nname = 'docs'\npaths = ['/docs']\n") { file in
            func rename(_ index: Int, _ name: String) throws -> [[String]] {
                var edit = try ConfigurationEdit(file)
                try edit.renameSet(at: index, to: name, paths)
                return try edit.save(paths).backups.map { [$0.name] + $0.formerNames }
            }
            #expect(throws: Failure.self) { try rename(0, "docs") }
            #expect(throws: Failure.self) { try rename(0, "a@b") }
            let (first, second) = (try rename(0, "movies"), try rename(1, "films"))
            #expect(first == [["movies", "films"], ["docs"]] && second == [["movies"], ["films", "docs"]])
        }
    }

    @Test func aRecoveryWritesASetWithItsStoresUnderTheirLocalNames() async throws {
        let (saved, local) = (try resolve(Self.text(to: "['usb', 'attic']")), Self.store("found", "a"))
        try await withFile(local) { file in
            let back = SettingsReturn(
                configuration: try resolve(local), given: [], file: file, paths: paths, isBrokerHost: false)
            let report = try back.run(PortableSettings(saved).stored, merges: true).0
            let written = try ConfigurationEdit(file).before(paths)
            #expect(report?.problem == nil && written.backups.map(\.to) == [["found", "attic"]])
            #expect(written.sets.map(\.reach) == saved.sets.map(\.reach))
        }
    }

    @Test func anUnknownKeyInSavedSettingsCostsNoSetItsDestinations() throws {
        let saved = try PortableSettings(stored: Array((Self.text(to: "['usb']") + "later = 1\n").utf8), paths: paths)
        #expect(saved.backups.map(\.to) == [["usb"]] && saved.skipped.count == 1)
    }

    @Test func theDailyHourFollowsTheLocalClock() throws {
        let change: Int64 = 10 * 86_400 + 3600
        // One hour ahead of UTC, and two from the change on.
        let hour = DailyHour(start: .seconds(4 * 3600)) { $0 - 3600 < change ? $0 - 3600 : $0 - 7200 }
        let before = Timestamp(seconds: 9 * 86_400 + 3 * 3600)
        #expect(hour.contains(before) && !hour.contains(before.advanced(by: .seconds(3600))))
        #expect(hour.time(untilNextAfter: before) == .seconds(23 * 3600))
        #expect(
            DailyHour("02:00 UTC") == DailyHour(start: .seconds(7200)) && DailyHour("02:00") != DailyHour("02:00 UTC"))
        let noon = Timestamp(seconds: 1_800_000_000)
        #expect(LocalTime(seconds: try #require(DailyHour("05:00")).lastStart(by: noon).seconds).hour == 5)
    }
}
