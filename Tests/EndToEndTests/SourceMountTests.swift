import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Backups of folders with real mounts in them.
@Suite(.timeLimit(.minutes(10))) struct SourceMountTests {
    private static let needsFUSE = ConditionTrait.enabled("needs root, FUSE and bindfs") {
        await MountNamespace.isPossible(programs: ["bindfs"], fileSystems: ["fuse"])
    }

    @Test(needsFUSE) func aHangingMountIsNamedAndBlocksNothingElse() async throws {
        try await MountNamespace.with { fleet, space in
            let home = fleet.folder.path + "/home"
            let server = try await space.bindfs("nas", at: "home/nas")
            try await space.run("echo -n 1 >home/a; echo -n 2 >nas/b; echo -n 3 >home/z")
            let node = try await space.startOwner(["QULOUD_OWNER_READ_TIMEOUT": "3s"])
            server.signal(SIGSTOP)
            for _ in 0..<2 {
                let backup = try await fleet.owner.run("backup", home)
                #expect(backup.exit == .code(3), "\(backup)")
                #expect(backup.text.contains("the file system at \(home)/nas has not responded for 3 s"), "\(backup)")
            }
            #expect(try await fleet.restoredFiles(below: "home", status: 3) == ["a": "1", "z": "3"])
            #expect(Self.stuckThreads(of: node) == 1)

            server.signal(SIGCONT)
            try await eventually("the mount is read again") {
                try await fleet.owner.run("backup", home).exit == .code(0)
            }
            #expect(try await fleet.restoredFiles(below: "home") == ["a": "1", "nas/b": "2", "z": "3"])
        }
    }

    @Test(.enabled("needs root") { await MountNamespace.isPossible(programs: [], fileSystems: []) })
    func aDiskThatIsUnmountedDeepInsideAFolderIsAFinding() async throws {
        try await MountNamespace.with { fleet, space in
            let root = fleet.folder.path + "/srv"
            let mount = "mount -t tmpfs disk srv/media/disk; seq 5 | split -l 1 - srv/media/disk/film"
            try await space.run("mkdir -p srv/media/disk; seq 100 159 | split -l 1 - srv/file; \(mount)")
            try await space.startOwner([:])
            #expect(try await fleet.owner.run("backup", root).exit == .code(0))
            try await space.run("umount srv/media/disk")
            for _ in 0..<2 {
                let backup = try await fleet.owner.run("backup", root)
                #expect(backup.exit == .code(3) && backup.text.contains("disk is no longer a mount point"), "\(backup)")
            }
            #expect(try await fleet.owner.run("status", "--if-lost", "holder1").text.contains("media/disk/film"))
            try await space.run(mount)
            #expect(try await fleet.owner.run("backup", root).exit == .code(0))
            try await fleet.awaitFindings([])
        }
    }

    @Test(.longForm, needsFUSE) func aBackupThatWaitsForAMountCanBeInterruptedOrGoOn() async throws {
        try await MountNamespace.with { fleet, space in
            let folder = fleet.folder.path
            let server = try await space.bindfs("nas", at: "home/nas")
            try await space.run("echo -n 1 >nas/a; echo -n 2 >other")
            // The leak checker of a sanitized build would wait at exit for the threads that hang.
            let node = try await space.startOwner(["QULOUD_OWNER_READ_TIMEOUT": "1h", "LSAN_OPTIONS": "detect_leaks=0"])
            func waitingBackup(stuck: Int) async throws -> Running {
                let backup = try await fleet.owner.begin("backup", "\(folder)/home")
                try await eventually("the backup waits") { Self.stuckThreads(of: node) >= stuck }
                return backup
            }

            // As a disk that spins up.
            server.signal(SIGSTOP)
            let delayed = try await waitingBackup(stuck: 1)
            server.signal(SIGCONT)
            #expect(await delayed.outcome().exit == .code(0))

            server.signal(SIGSTOP)
            let interrupted = try await waitingBackup(stuck: 1)
            interrupted.process.signal(SIGINT)
            #expect(await interrupted.outcome().exit != .code(0))
            let other = try await fleet.owner.run("backup", "\(folder)/other")
            #expect(other.exit == .code(0), "\(other)")
            #expect(try await fleet.owner.run("snapshots", "--json").lines(SnapshotReport.self).count == 2)

            let last = try await waitingBackup(stuck: Self.stuckThreads(of: node) + 1)
            node.signal(SIGTERM)
            try await eventually("the node has stopped") { node.exit == .code(0) }
            #expect(await last.outcome().exit != .code(0))
        }
    }

    @Test(.longForm, needsFUSE) func aFileThatHangsWhileItIsReadHoldsUpNoHook() async throws {
        try await MountNamespace.with { fleet, space in
            let home = fleet.folder.path + "/home"
            let server = try await space.bindfs("nas", at: "home/nas", "--read-rate=1M")
            try await space.run("head -c 30M /dev/zero >nas/large; echo -n 1 >home/z")
            let node = try await space.startOwner(
                sets: """
                    [[backup]]
                    name = "home"
                    paths = ["\(home)"]
                    databases = false
                    after = "echo $QULOUD_RESULT >\(fleet.folder.path)/after"
                    """, ["QULOUD_OWNER_READ_TIMEOUT": "4s"])
            let backup = try await fleet.owner.begin("backup", "home")
            try await eventually("the file is being read") {
                let counters = try String(contentsOfFile: "/proc/\(server.id)/io", encoding: .utf8)
                return counters.split(whereSeparator: \.isWhitespace).dropFirst().first.flatMap { Int($0) } ?? 0 > 1
                    << 19
            }
            server.signal(SIGSTOP)
            try await eventually("the backup ends") { backup.process.exit != nil }
            let outcome = await backup.outcome()
            #expect(outcome.exit == .code(3) && outcome.text.contains("\(home)/nas/large"), "\(outcome)")
            #expect(fleet.folder.read("after") == "partly\n" && node.exit == nil)
        }
    }

    @Test(.longForm, needsFUSE) func ownDataIsNotSavedThroughAView() async throws {
        try await MountNamespace.with { fleet, space in
            let home = fleet.folder.path + "/home"
            try await space.bindfs("owner", at: "home/view")
            try await space.startOwner()
            // A copy is the user's own file, also on another file system.
            try await space.run(
                "mkdir home/copy; mount -t tmpfs none home/copy; cp -a owner/data/. home/copy; echo -n 1 >owner/notes")
            let backup = try await fleet.owner.run("backup", home)
            #expect(backup.exit == .code(0) || backup.exit == .code(3), "\(backup)")
            let files = try await fleet.restoredFiles(below: "home")
            #expect(files.keys.filter { $0.hasPrefix("view/data/") } == [], "own-data-saved")
            #expect(files["view/notes"] == "1" && files["copy/node.key"] != nil)
            let named = try await fleet.owner.run("backup", "\(home)/view/data/owner.key")
            #expect(named.exit == .code(2) && named.text.contains("own data"), "\(named)")
        }
    }

    @Test(
        .longForm,
        .enabled("needs root, loop devices and squashfs-tools") {
            await MountNamespace.isPossible(programs: ["mksquashfs"], fileSystems: ["squashfs"])
        })
    func anotherImageInTheSamePlaceIsReadAgain() async throws {
        try await MountNamespace.with { fleet, space in
            try await space.run(
                """
                mkdir content image
                for text in one two; do
                    echo -n $text >content/file
                    mksquashfs content $text.img -all-time 1000000000 -mkfs-time 1000000000 -quiet
                done
                """)
            try await space.startOwner()
            for text in ["one", "two"] {
                try await space.run("mount -o loop,ro \(text).img image")
                let backup = try await fleet.owner.run("backup", fleet.folder.path + "/image")
                #expect(backup.exit == .code(0), "\(backup)")
                #expect(try await fleet.restoredFiles(below: "image") == ["file": text])
                try await space.run("umount image")
            }
        }
    }

    @Test(
        .longForm,
        .enabled("needs root, loop devices and btrfs-progs") {
            await MountNamespace.isPossible(programs: ["mkfs.btrfs", "btrfs"], fileSystems: ["btrfs"])
        })
    func oneFileSystemNamesWhatItSkips() async throws {
        try await MountNamespace.with { fleet, space in
            let home = fleet.folder.path + "/home"
            try await space.run(
                """
                truncate -s 128M disk; mkfs.btrfs -q disk; mkdir home; mount -o loop disk home
                btrfs subvolume create home/photos; mkdir home/mounted; mount -t tmpfs none home/mounted
                echo -n 1 | tee home/a home/photos/b home/mounted/c
                """)
            try await space.startOwner(["QULOUD_OWNER_ONE_FILE_SYSTEM": "true"])
            let backup = try await fleet.owner.run("backup", home)
            #expect(backup.exit == .code(0), "\(backup)")
            for name in ["photos", "mounted"] {
                #expect(backup.text.contains("\(home)/\(name): not backed up: one_file_system"), "\(backup)")
            }
            let settled = try await fleet.owner.run("backup", home, "\(home)/photos", "--exclude", "/mounted")
            #expect(settled.exit == .code(0) && !settled.text.contains("one_file_system"), "\(settled)")
            #expect(try await fleet.restoredFiles(below: "home") == ["a": "1", "photos/b": "1"])
        }
    }

    @Test(
        .longForm,
        .enabled("needs root, loop devices and btrfs-progs") {
            await MountNamespace.isPossible(programs: ["mkfs.btrfs", "btrfs"], fileSystems: ["btrfs"])
        })
    func aBtrfsSnapshotWithoutItsNestedSubvolumeIsAFinding() async throws {
        try await MountNamespace.with { fleet, space in
            try await space.run(
                """
                truncate -s 128M disk; mkfs.btrfs -q disk; mkdir pool; mount -o loop disk pool
                btrfs subvolume create pool/home; btrfs subvolume create pool/home/photos; mkdir pool/home/empty
                echo -n 1 | tee pool/home/a pool/home/photos/b; btrfs subvolume snapshot -r pool/home pool/night
                """)
            try await space.startOwner([:])
            let backup = try await fleet.owner.run("backup", fleet.folder.path + "/pool/night")
            #expect(backup.exit == .code(3) && backup.text.contains("night/photos is not backed up"), "\(backup)")
            try await fleet.awaitFindings([.sourceSkipped])
        }
    }

    /// Threads that wait for a FUSE server.
    private static func stuckThreads(of process: ChildProcess) -> Int {
        let tasks = (try? FileManager.default.contentsOfDirectory(atPath: "/proc/\(process.id)/task")) ?? []
        return tasks.count { task in
            let place = (try? String(contentsOfFile: "/proc/\(process.id)/task/\(task)/wchan", encoding: .utf8)) ?? ""
            return place.contains("fuse") || place.contains("request_wait_answer")
        }
    }
}
