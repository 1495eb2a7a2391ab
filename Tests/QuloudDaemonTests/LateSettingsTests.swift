import QuloudCore
import QuloudFiles
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

/// A recovery has taken one version of the settings, and a later source brings another.
@Suite struct LateSettingsTests {
    private struct Machine {
        let folder: String
        let directory: DataDirectory
        let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)
        var file: String { folder + "/node.toml" }

        /// Recovers from a source with these settings.
        init(in folder: String, _ settings: String, token: String = "first") throws {
            self.folder = folder
            directory = DataDirectory(path: folder + "/data")
            try directory.create()
            try write(settings)
            let first = try late(settings, head: 1, token: token)
            _ = try FilesReturn(found: first.found.files, file: file, paths: paths, directory: directory).run()
            try RestoreHold(in: directory.state).hold([], after: 1)
            try first.begin()
        }

        func write(_ settings: String) throws {
            try AtomicFile.write(Array(settings.utf8), to: Array(file.utf8), permissions: 0o600, replacing: true)
        }

        func late(_ settings: String, head: UInt64, token: String) throws -> LateSettings {
            let stored = try PortableSettings(stored: Array(settings.utf8), paths: paths).stored
            let files = SavedFiles([.init(.notification, "/lost/token"): .bytes(Array(token.utf8))])
            let found = LateSettings.Found(head: head, awaited: 1, settings: stored, files: FoundFiles(saved: files))
            return LateSettings(found: found, file: file, directory: directory, paths: paths)
        }

        @discardableResult
        func hear(_ settings: String, head: UInt64 = 2, token: String = "first", isAttended: Bool = false) throws
            -> RestoredSettings?
        {
            var late = try late(settings, head: head, token: token)
            late.isAttended = isAttended
            return try late.take(after: #require(try directory.inheritance.read()))
        }

        func configuration() throws -> Configuration {
            var configuration = try ConfigurationEdit(file).before(paths)
            configuration.node.dataDirectory = directory.path
            return configuration
        }

        func undecided() throws -> [String] {
            try directory.inheritance.read()?.undecided(in: configuration()).values.map(\.title).sorted() ?? []
        }

        func token() throws -> String {
            String(decoding: try BoundedFile.read(configuration().notifies[0].secretFile, sizeMax: 99), as: UTF8.self)
        }
    }

    private static func set(_ name: String, _ more: String = "") -> String {
        "[[backup]]\nname = \"\(name)\"\npaths = [\"/srv/\(name)\"]\n\(more)\n"
    }

    private static func channel(_ more: String = "") -> String {
        "[[notify]]\nname = \"phone\"\nntfy = \"https://ntfy.example/t\"\nsecret_file = \"/lost/token\"\n\(more)\n"
    }

    private static func store(_ name: String, _ digit: String) -> String {
        "[[store]]\nname = \"\(name)\"\nplace = \"/mnt/\(name)\"\nid = \"\(String(repeating: digit, count: 64))\"\n"
    }

    @Test func untouchedSettingsBecomeTheNewestAndNewSchedulesWait() async throws {
        try await withTemporaryFolder { folder in
            let older = "[owner]\nquorum = 2\n" + Self.set("old") + Self.set("papers") + Self.channel()
            let machine = try Machine(in: folder, older)
            let newer =
                "[owner]\nexcludes = [\"*.o\"]\n" + Self.set("papers", "keep = { daily = 7 }")
                + Self.set("photos", "schedule = \"daily\"") + Self.channel("after = \"1h\"") + Self.store("usb", "a")
            let report = try machine.hear(newer, token: "second")
            #expect(report?.sets == ["papers", "photos"] && report?.kept == [], "\(String(describing: report))")
            var expected = try Configuration.resolve(
                file: ConfigurationFile(name: "f", directory: "/", bytes: Array(newer.utf8)), paths: machine.paths)
            expected.notifies[0].secretFile = machine.directory.secretFile(ofChannel: "phone")
            #expect(try PortableSettings(machine.configuration()).stored == PortableSettings(expected).stored)
            #expect(try machine.token() == "second")
            #expect(try RestoreHold(in: machine.directory.state).heldSets(among: []) == ["photos"])
            #expect(try machine.hear(newer, token: "second") == nil, "it can be repeated")
            #expect(try machine.hear(older, head: 1) == nil, "an older history changes nothing")
        }
    }

    @Test func theOwnersChangesStayAndConflictsAreNamedUntilDecided() async throws {
        try await withTemporaryFolder { folder in
            let machine = try Machine(in: folder, "[owner]\nquorum = 2\n" + Self.set("papers") + Self.store("usb", "a"))
            try machine.write("[owner]\nquorum = 1\n" + Self.set("papers") + Self.store("usb", "a"))
            try machine.hear("[owner]\nquorum = 4\n" + Self.set("papers") + Self.set("photos"))
            let merged = try machine.configuration()
            #expect(merged.owner.quorum == 1 && merged.backups.count == 2 && merged.stores.count == 1)
            try machine.directory.closeInheritance(for: merged)
            #expect(try machine.undecided().count == 2)
            try ConfigurationEdit.set([.init(key: "owner.quorum", value: "4", flag: "test")], in: machine.file)
            #expect(try machine.undecided() == ["store usb (which it had removed)"])
            _ = try AtomicFile.remove(Array(machine.directory.recoveredSettings.utf8))
            try machine.directory.closeInheritance(for: machine.configuration())
            #expect(try machine.directory.inheritance.read() == nil)
        }
    }

    @Test(arguments: ["", "keep.last = 1"])
    func nothingIsSavedOrForgottenWhileTheLastSettingsAreUnread(policy: String) async throws {
        try await withTemporaryFolder { folder in
            let machine = try Machine(in: folder, Self.set("papers", policy))
            let sets = LostSets(configuration: try machine.configuration(), paths: machine.paths)
            let unread = UnreadSettings(sets: sets, file: machine.file)
            try unread.begin(logSize: 70)
            try machine.write(Self.set("papers", "keep.last = 2"))
            let here = try machine.configuration()
            try machine.directory.closeInheritance(for: here)
            #expect(try unread.logSize() == 70)
            #expect(machine.directory.isUndecided(set: "papers", in: here))
            #expect(machine.directory.keepsSavedSettings(against: here))

            try unread.end()
            #expect(!machine.directory.keepsSavedSettings(against: here))
            #expect(!FileAccess.exists(machine.directory.recoveredSettings))
        }
    }

    @Test func aTokenThatTheOwnerHasReplacedStays() async throws {
        try await withTemporaryFolder { folder in
            let machine = try Machine(in: folder, Self.channel())
            try machine.directory.restore(Array("own".utf8), to: machine.directory.secretFile(ofChannel: "phone"))
            try machine.hear(Self.channel("after = \"1h\""), token: "second")
            #expect(try machine.token() == "own")
        }
    }

    @Test(arguments: [true, false]) func aRunningNodeTakesNoUnreadCommand(isAttended: Bool) async throws {
        try await withTemporaryFolder { folder in
            let machine = try Machine(in: folder, Self.set("papers"))
            let newer = "[limits]\nonly_if = \"true\"\n" + Self.set("papers", "before = \"true\"")
            let report = try machine.hear(newer, isAttended: isAttended)
            let merged = try machine.configuration()
            #expect([merged.limits.onlyIf, merged.backups[0].before] == (isAttended ? ["true", "true"] : ["", ""]))
            #expect(report?.commands.count == (isAttended ? 2 : 0))
            #expect(try machine.undecided().count == (isAttended ? 0 : 2))
        }
    }

    @Test func everyKeyWithACommandIsKnownAsOne() {
        let keys = ConfigurationKey.all + ConfigurationKey.backupKeys + ConfigurationKey.notifyKeys
        let commands = keys.filter { $0.documentation.contains("shell command") }
        #expect(Set(commands.map(\.path)) == SettingsMerge.commandKeys)
    }
}
