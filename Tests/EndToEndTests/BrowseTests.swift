import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What is in snapshots, without a restore.
@Suite struct BrowseTests {
    @Test(.timeLimit(.minutes(10))) func foldersAndFilesComeOutOfPipes() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents")
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))

            let file = try await shell(
                fleet, "$QULOUD dump latest '\(documents.path)/big 1' | cmp - '\(documents.path)/big 1'")
            #expect(file.exit == .code(0), "\(file)")
            let folder = try await shell(
                fleet,
                """
                mkdir out && $QULOUD dump latest \(documents.path) | tar -x -p -C out && diff -r \(documents.path) out/documents \
                && stat -c '%a %Y' out/documents/inside/empty 'out/documents/inside/empty folder' \
                && stat -c %h 'out/documents/big 0'
                """)
            #expect(folder.exit == .code(0), "\(folder)")
            #expect(folder.text.contains("4750") && folder.text.contains("755 1234567\n2\n"), "\(folder)")
            let missing = try await fleet.owner.run("dump", "latest", documents.path + "/nothing")
            #expect(missing.exit == .code(10), "\(missing)")

            let stats = try await fleet.owner.run("stats", "--json").object(StatisticsReport.self)
            let row = try #require(stats.snapshots.first)
            #expect(row.newBytes > 6 << 20 && row.newSealedBytes > 6 << 20 && row.newBytes < 12 << 20)
            #expect(stats.holders.first?.sealedBytes == row.newSealedBytes || stats.holders.count == 1)
        }
    }

    /// A mount shows what a restore would bring, goes away with its process, and takes nothing from backups.
    @Test(.timeLimit(.minutes(10)), .enabled(if: access("/dev/fuse", W_OK) == 0))
    func snapshotsAreFoldersWhileTheyAreMounted() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents")
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            let place = fleet.folder.path + "/mounted"
            mkdir(place, 0o755)
            let mount = try await fleet.owner.begin("mount", place)
            let shown = place + "/other/latest" + documents.path
            try await eventually("it is mounted") { access(shown, F_OK) == 0 }
            let comparison = try await shell(fleet, "diff -r \(documents.path) \(shown) && ls -R \(place) | wc -l")
            #expect(comparison.exit == .code(0), "\(comparison)")
            #expect(try await shell(fleet, "echo x > \(shown)/new").exit != .code(0))

            // A folder with something in it would be hidden, and what is mounted is no file of this machine.
            #expect(try await fleet.owner.run("mount", documents.path).exit == .code(2))
            let whole = try await fleet.owner.run("backup", fleet.folder.path + "/documents", place, "--json")
            #expect(!whole.text.contains("mounted/other"), "\(whole)")
            let files = try await fleet.owner.run("ls", "latest", fleet.folder.path, "-R")
            #expect(!files.text.contains("other/latest"), "\(files)")

            try documents.write("new", [1, 2, 3])
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            try await eventually("the new snapshot is there") {
                try FileManager.default.contentsOfDirectory(atPath: place + "/other").count >= 3
            }
            mount.process.signal(SIGKILL)
            _ = await mount.process.wait()
            try await eventually("nothing stays mounted") {
                (try? FileManager.default.contentsOfDirectory(atPath: place).isEmpty) == true
            }

            let again = try await fleet.owner.begin("mount", place)
            try await eventually("it is mounted again") { access(shown + "/new", F_OK) == 0 }
            // As a shell does whose working directory is in a snapshot.
            let user = open(shown, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
            defer { close(user) }
            #expect(user >= 0)
            again.process.signal(SIGINT)
            #expect(await again.process.wait() == .code(0))
            #expect(try FileManager.default.contentsOfDirectory(atPath: place).isEmpty)
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func whatIsBackedUpCanBeNamedInManyWays() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents")
            let dry = try await fleet.owner.run("backup", documents.path, "--dry-run", "--json")
                .object(EstimateReport.self)
            #expect(dry.files == 109 && dry.changedFiles == dry.files && dry.bytes > 9 << 20)
            let quiet = try await fleet.owner.run("backup", documents.path, "--quiet")
            #expect(quiet.exit == .code(0) && quiet.text.isEmpty, "\(quiet)")
            try documents.write("new", [1, 2, 3])
            let after = try await fleet.owner.run("backup", documents.path, "--dry-run", "-v")
            #expect(after.text.contains("documents/new: new"), "\(after)")

            let list = try await shell(
                fleet, "find \(documents.path)/many -name '1*' | $QULOUD backup --files-from - --json")
            #expect(try list.object(BackupReport.self).files == 11, "\(list)")

            let piped = try await shell(
                fleet,
                "seq 1 300000 | $QULOUD backup --stdin numbers --tag piped && $QULOUD dump latest /numbers | tail -n 1")
            #expect(piped.exit == .code(0) && piped.text.hasSuffix("\n300000\n"), "\(piped)")
            let snapshots = try await fleet.owner.run("snapshots", "--json").text.split(separator: "\n").count
            // What breaks off is no backup.
            let broken = try await shell(
                fleet, "(seq 1 3000; sleep 5) | $QULOUD backup --stdin numbers & sleep 2; kill -KILL $!; true")
            #expect(broken.exit == .code(0), "\(broken)")
            #expect(try await fleet.owner.run("snapshots", "--json").text.split(separator: "\n").count == snapshots)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
        }
    }

    /// Runs a line in the fleet's folder, with `$QULOUD` for the command on the owner's node.
    private func shell(_ fleet: Fleet, _ line: String) async throws -> Outcome {
        let quloud = "\(Program.path) --config \(fleet.owner.configuration)"
        return try await Program.shell(
            "cd \(fleet.folder.path); QULOUD='\(quloud)'; \(line)", home: fleet.owner.folder, fleet.owner.settings)
    }
}
