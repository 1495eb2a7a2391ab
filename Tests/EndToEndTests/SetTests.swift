import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What an owner writes once into the configuration, and the node does from then on.
@Suite struct SetTests {
    @Test(.timeLimit(.minutes(10))) func aSetIsBackedUpKeptAndRestoredByItsName() async throws {
        try await Fleet.with(holders: 3) { fleet in
            let folder = fleet.folder.path
            for name in ["photos", "photos/cache", "mail"] { mkdir("\(folder)/\(name)", 0o755) }
            try fleet.folder.write("photos/one", "1")
            try fleet.folder.write("photos/huge", String(repeating: "x", count: 3000))
            try fleet.folder.write("photos/cache/CACHEDIR.TAG", "Signature: 8a477f597d28d172789f06886806bc55\n")
            try fleet.folder.write("photos/cache/junk", "junk")
            try fleet.folder.write("mail/inbox", "letter")
            try await add(
                """
                [[backup]]
                name = "photos"
                paths = ["\(folder)/photos"]
                exclude_caches = true
                exclude_larger_than = 2000
                tags = ["family"]
                before = "echo $QULOUD_SET > \(folder)/photos/dump"
                after = "echo $QULOUD_RESULT > \(folder)/after"
                keep = { last = 2 }

                [[backup]]
                name = "mail"
                paths = "\(folder)/mail"
                schedule = "daily 02:30"
                """, to: fleet)

            // The node makes the first backup of a set with a schedule at once.
            try await eventually("mail is backed up") { try await fleet.status().sets.last?.snapshots == 1 }
            let sets = try await fleet.status().sets
            #expect(sets.map(\.name) == ["photos", "mail"])
            #expect(sets[0].nextAt == nil && sets[1].nextAt ?? 0 > sets[1].lastAt ?? .max)

            for _ in 0..<4 {
                let backup = try await fleet.owner.run("backup", "photos", "--json")
                #expect(backup.exit == .code(0), "\(backup)")
            }
            #expect(try String(contentsOfFile: "\(folder)/after", encoding: .utf8) == "protected\n")
            let snapshots = try await snapshots(fleet).filter { $0.set == "photos" }
            #expect(snapshots.count == 2 && snapshots.allSatisfy { $0.tags == ["family"] })

            let restored = try await fleet.owner.run("restore", "photos@latest", "--to", "\(folder)/out")
            #expect(restored.exit == .code(0), "\(restored)")
            let names = try FileManager.default.subpathsOfDirectory(atPath: "\(folder)/out\(folder)/photos").sorted()
            #expect(names == ["cache", "cache/CACHEDIR.TAG", "dump", "one"])
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aRuleSaysWhyASnapshotStaysAndAPinKeepsIt() async throws {
        try await Fleet.with(holders: 3) { fleet in
            try fleet.folder.write("docs", "text")
            try await add(
                """
                [[backup]]
                name = "docs"
                paths = ["\(fleet.folder.path)/docs"]
                """, to: fleet)
            for _ in 0..<3 { #expect(try await fleet.owner.run("backup", "--all").exit == .code(0)) }
            let first = try await snapshots(fleet)[0]
            let pin = try await fleet.owner.run("snapshots", "pin", String(first.id.prefix(12)), "--json")
            #expect(pin.exit == .code(0), "\(pin)")
            #expect(try await snapshots(fleet).map(\.isPinned) == [true, false, false])
            #expect(try await fleet.owner.run("forget", first.id).exit == .code(2))

            let none = try await fleet.owner.run("forget", "--policy")
            #expect(none.exit == .code(2), "\(none)")
            let text = try String(contentsOfFile: fleet.owner.configuration, encoding: .utf8)
            try (text + "keep.last = 1\n").write(toFile: fleet.owner.configuration, atomically: true, encoding: .utf8)
            await fleet.owner.stop()
            try await fleet.owner.start()

            let dry = try await fleet.owner.run("forget", "--policy", "--dry-run", "--json")
            let judged = try dry.object(ForgetByRuleReport.self).sets[0].snapshots
            #expect(judged.map(\.reasons) == [["pinned"], [], ["newest", "last"]])
            #expect(try await snapshots(fleet).count == 3)
            let forget = try await fleet.owner.run("forget", "--policy", "docs")
            #expect(forget.exit == .code(0), "\(forget)")
            #expect(try await snapshots(fleet).map(\.isPinned) == [true, false])
        }
    }

    /// A command that fails keeps its set from being backed up, and no other; status says so.
    @Test(.longForm, .timeLimit(.minutes(10))) func whatFailsIsSaid() async throws {
        try await Fleet.with(holders: 3) { fleet in
            try fleet.folder.write("docs", "text")
            try await add(
                """
                [[backup]]
                name = "base"
                paths = ["\(fleet.folder.path)/docs"]
                before = "echo the database is away; exit 3"
                after = "echo $QULOUD_RESULT > \(fleet.folder.path)/after"
                [[backup]]
                name = "docs"
                paths = ["\(fleet.folder.path)/docs"]
                after = "sleep 60"
                command_timeout = "1s"
                """, to: fleet)
            let all = try await fleet.owner.run("backup", "--all")
            #expect(all.exit == .code(1), "\(all)")
            #expect(all.text.contains("the database is away"))
            #expect(all.text.split(separator: "\n").contains("base"), "\(all)")
            #expect(try String(contentsOfFile: fleet.folder.path + "/after", encoding: .utf8) == "failed\n")
            #expect(try await snapshots(fleet).map(\.set) == ["docs"])
            let status = try await fleet.owner.run("status")
            #expect(status.exit == .code(3) && status.text.contains("the last backup of base failed"), "\(status)")

            let tags = (0...16).flatMap { ["--tag", "t\($0)"] }
            for wrong in [tags, ["--tag", "a,b"], ["--tag", ""]] {
                let backup = try await fleet.owner.run(["backup", fleet.folder.path + "/docs"] + wrong)
                #expect(backup.exit == .code(2) && backup.text.contains("--tag"), "\(backup)")
            }
            #expect(try await fleet.owner.run("backup", "--all", "--exclude", "x").exit == .code(2))
        }
    }

    /// It may undo what the command before the backup did.
    @Test(.longForm, .timeLimit(.minutes(10))) func theCommandAfterABackupRunsAlsoWhenThatIsBrokenOff() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let folder = fleet.folder.path
            try fleet.folder.write("docs", "text")
            try await add(
                """
                [[backup]]
                name = "docs"
                paths = ["\(folder)/docs"]
                schedule = "daily 02:30"
                before = "touch \(folder)/before; sleep 600"
                after = "echo $QULOUD_RESULT > \(folder)/after"
                """, to: fleet)
            try await eventually("the backup begins") { access(folder + "/before", F_OK) == 0 }
            #expect(try await fleet.owner.run("pause", "1h").exit == .code(0))
            try await eventually("it is broken off") {
                (try? String(contentsOfFile: folder + "/after", encoding: .utf8)) == "paused\n"
            }
        }
    }

    private func add(_ text: String, to fleet: Fleet) async throws {
        let file = fleet.owner.configuration
        let before = try String(contentsOfFile: file, encoding: .utf8)
        try (before + "\n" + text + "\n").write(toFile: file, atomically: true, encoding: .utf8)
        await fleet.owner.stop()
        try await fleet.owner.start()
    }

    private func snapshots(_ fleet: Fleet) async throws -> [SnapshotReport] {
        let listed = try await fleet.owner.run("snapshots", "--json")
        return try listed.text.split(separator: "\n").map {
            try JSONDecoder().decode(SnapshotReport.self, from: Data($0.utf8))
        }
    }
}
