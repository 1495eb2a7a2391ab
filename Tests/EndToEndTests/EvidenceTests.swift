import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What the rule tables cannot show in one process: real files, real commands and the control socket.
@Suite(.timeLimit(.minutes(10))) struct EvidenceTests {
    private func shell(_ line: String, in fleet: Fleet) async throws {
        let outcome = try await Program.shell(
            "cd \(fleet.folder.path) && set -e && \(line)", home: fleet.folder.path, [:])
        try #require(outcome.exit == .code(0), "\(outcome)")
    }

    @Test func aFailedDumpAndARevertedHolderAreBothFound() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let (owner, holder, home) = (fleet.owner, fleet.holders[0], fleet.folder.path + "/home")
            try await shell("mkdir home; echo 1 >home/notes; head -c 200000 /dev/urandom >rows", in: fleet)
            try await fleet.configure(
                """
                [[backup]]
                name = "shop data"
                paths = ["\(home)"]
                before = "cat \(fleet.folder.path)/rows | gzip >\(home)/db.gz"
                keep = { last = 1 }
                """)
            let good = try await owner.run("backup", "shop data", "--json").object(BackupReport.self).snapshot
            await holder.stop()
            try await shell("cp -a \(holder.data) saved; rm rows; head -c 90000 /dev/urandom >home/later", in: fleet)
            try await holder.start()
            for _ in 0..<2 { #expect(try await owner.run("backup", "shop data").exit == .code(3)) }
            let status = try await owner.run("status")
            #expect(
                status.text.contains("No such file") && status.text.contains("quloud accept 'shop data'"), "\(status)")
            #expect(try await owner.run("snapshots").text.contains("held until"))
            #expect(try await owner.run("dump", "shop data", "\(home)/db.gz").exit == .code(3))
            #expect(try await owner.run("accept", "shop data").text.contains(good.prefix(12)))
            #expect(try await owner.run("audit").exit == .code(0))

            await holder.stop()
            try await shell("rm -r \(holder.data); mv saved \(holder.data)", in: fleet)
            try await holder.start()
            try await eventually("a backup has replaced the lost copies") {
                try await owner.run("backup", "shop data").exit == .code(0)
            }
            #expect(try await fleet.restoredFiles(below: "home").keys.sorted() == ["db.gz", "later", "notes"])
        }
    }

    @Test(.longForm) func aListOfMorePathsThanASnapshotHasRootsIsSavedAndRecovered() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            try await shell(
                "mkdir home; (cd home; seq 100000 165535 | xargs touch; echo 1 >100000); find $PWD/home -type f >list",
                in: fleet)
            let backup = try await fleet.owner.run("backup", "--files-from", fleet.folder.path + "/list", "--json")
            #expect(try backup.object(BackupReport.self).files == 65_536)
            #expect(try await fleet.owner.run("status").text.utf8.count < 4000)
            await fleet.owner.stop()
            let new = Node("new", in: fleet.folder, fleet.owner.settings)
            #expect(try await fleet.recover(on: new).exit == .code(0))
            #expect(try await new.run("dump", "latest", fleet.folder.path + "/home/100000").text == "1\n")
        }
    }

    @Test(.longForm) func theHolesOfASparseImageNeedNoSpace() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            try await shell("mkdir home; head -c 12M /dev/urandom >home/image; truncate -s 500G home/image", in: fleet)
            let backup = try await fleet.owner.run("backup", fleet.folder.path + "/home")
            #expect(backup.exit == .code(0) && !backup.text.contains("fit"), "\(backup)")
        }
    }

    @Test(.longForm) func aSetWithManyDotsIsSavedAndMoreCopiesAreAnnounced() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            try await shell("mkdir home; echo 1 >home/notes", in: fleet)
            let patterns = (0..<200).flatMap { ["--exclude", "*.tmp.\($0)"] }
            #expect(
                try await fleet.owner.run("sets", "add", "home", fleet.folder.path + "/home", "--schedule", "manual")
                    .exit == .code(0))
            #expect(try await fleet.owner.run(["sets", "edit", "home"] + patterns).exit == .code(0))
            #expect(try String(contentsOfFile: fleet.owner.configuration, encoding: .utf8).contains("*.tmp.199"))
            #expect(try await fleet.owner.run("backup", "home").exit == .code(0))
            let change = try await fleet.owner.run("config", "set", "pieces", "4 of 8")
            #expect(change.exit == .code(0) && change.text.contains("from 1 to 5 replicas"), "\(change)")
            #expect(change.text.contains("run `quloud convert`"), "\(change)")
        }
    }

    @Test(
        .longForm,
        .enabled("needs root and loop devices") {
            await MountNamespace.isPossible(programs: ["losetup"], fileSystems: [])
        })
    func aBlockDeviceIsSavedAsAnImage() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            try await shell("yes block | head -c 1M >image; ln -s $(losetup -f --show image) disk", in: fleet)
            let backup = try await fleet.owner.run("backup", fleet.folder.path + "/disk")
            try await fleet.configure("[[backup]]\nname = \"raw\"\npaths = [\"\(fleet.folder.path)/disk\"]")
            let ofSet = try await fleet.owner.run("backup", "raw")
            try await shell("losetup -d $(readlink disk)", in: fleet)
            #expect(backup.exit == .code(0) && ofSet.exit == .code(3), "\(backup) \(ofSet)")
            #expect(try await fleet.owner.run("dump", "latest", "/disk.img").text == fleet.folder.read("image"))
            try await fleet.awaitFindings([.sourceSkipped])
        }
    }
}
