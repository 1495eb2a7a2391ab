import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// The volume with a holder's blobs goes and comes back.
@Suite(.serialized) struct VolumeTests {
    /// A fleet with one holder and a backup; `body` gets the holder's blob directory.
    private func afterBackup(_ body: (Fleet, Node, Documents, _ blobs: String) async throws -> Void) async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 2)
            let backup = try await fleet.owner.run("backup", documents.path)
            try require(backup.exit == .code(0), "\(backup)")
            try await body(fleet, fleet.holders[0], documents, fleet.holders[0].data + "/blobs")
        }
    }

    /// `MS_BIND`
    private let bindFlag = UInt(4096)

    private func move(_ from: String, _ to: String) throws {
        try require(rename(from, to) == 0, "cannot move \(from): \(String(cString: strerror(errno)))")
    }

    private func isEmpty(_ path: String) throws -> Bool {
        try FileManager.default.contentsOfDirectory(atPath: path).isEmpty
    }

    /// Says what was found where, and what to do; so does doctor.
    private func requireRefusal(_ holder: Node, _ blobs: String, _ what: String) async throws {
        try await holder.start()
        let refused = try await holder.run("status")
        await holder.stop()
        try require(refused.exit == .code(3), "\(refused)")
        let doctor = try await holder.run("doctor")
        try require(doctor.exit == .code(3), "\(doctor)")
        for outcome in [refused, doctor] {
            try require(outcome.text.contains("\(blobs) \(what)"), "\(outcome)")
            try require(outcome.text.contains("mount"), "\(outcome)")
        }
        let status = try await holder.run("status")
        try require(status.exit == .code(3) && status.text.contains(what), "\(status)")
    }

    private func requireAll(_ fleet: Fleet, _ documents: Documents) async throws {
        let audit = try await fleet.owner.run("audit")
        try require(audit.exit == .code(0), "\(audit)")
        let heal = try await fleet.owner.run("heal")
        try require(heal.exit == .code(0), "\(heal)")
        let target = fleet.folder.path + "/restored-\(UInt64.random(in: 0 ... .max))"
        let restore = try await fleet.owner.run("restore", "latest", "--to", target)
        try require(restore.exit == .code(0), "\(restore)")
        try require(
            try description(of: target + documents.path) == description(of: documents.path), "it came back otherwise")
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aHolderWhoseVolumeIsNotThereDoesNotStartAndLosesNothing()
        async throws
    {
        try await afterBackup { fleet, holder, documents, blobs in
            await holder.stop()
            try move(blobs, holder.folder + "/volume")
            try await requireRefusal(holder, blobs, "does not exist")
            mkdir(blobs, 0o700)
            try await requireRefusal(holder, blobs, "is empty")
            // What stood at the beginning of the damage: somebody asks meanwhile.
            let target = fleet.folder.path + "/nothing"
            try require(
                try await fleet.owner.run("restore", "latest", "--to", target).exit != .code(0), "restored what?")
            try require(try isEmpty(blobs), "something was written in its place")
            rmdir(blobs)
            try move(holder.folder + "/volume", blobs)
            try await holder.start()
            try await requireAll(fleet, documents)
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aVolumeThatIsMovedUnderARunningHolderGoesOn() async throws {
        try await afterBackup { fleet, holder, documents, blobs in
            try move(blobs, holder.folder + "/volume")
            mkdir(blobs, 0o700)
            try await requireAll(fleet, documents)
            try "more".write(toFile: documents.path + "/more", atomically: false, encoding: .utf8)
            let backup = try await fleet.owner.run("backup", documents.path)
            try require(backup.exit == .code(0), "\(backup)")
            try require(try isEmpty(blobs), "something was written in its place")
            await holder.stop()
            try await requireRefusal(holder, blobs, "is empty")
            rmdir(blobs)
            try move(holder.folder + "/volume", blobs)
            try await holder.start()
            try await requireAll(fleet, documents)
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10)), .enabled(if: SmallDisk.isPossible, "this user may not mount"))
    func aMountThatComesAndGoes() async throws {
        try await afterBackup { fleet, holder, documents, blobs in
            await holder.stop()
            let volume = holder.folder + "/volume"
            try move(blobs, volume)
            mkdir(blobs, 0o700)
            func mountVolume() throws {
                try require(mount(volume, blobs, nil, bindFlag, nil) == 0, "cannot mount \(volume)")
            }
            try mountVolume()
            defer { _ = umount2(blobs, Int32(MNT_DETACH)) }
            try await holder.start()
            // Gone for everybody but who has it open.
            try require(umount2(blobs, Int32(MNT_DETACH)) == 0, "cannot unmount")
            try await requireAll(fleet, documents)
            try require(try isEmpty(blobs), "something was written below the mount point")
            await holder.stop()
            try await requireRefusal(holder, blobs, "is empty")
            try require(try isEmpty(blobs), "something was written below the mount point")
            try mountVolume()
            try await holder.start()
            try await requireAll(fleet, documents)
            await holder.stop()
        }
    }

    @Test(.timeLimit(.minutes(10))) func anotherStoreIsRefusedAndAnEmptyOneBegunOnPurpose() async throws {
        try await afterBackup { fleet, holder, documents, blobs in
            let other = try await fleet.join(2)
            await holder.stop()
            await other.stop()
            try move(blobs, holder.folder + "/volume")
            try move(other.data + "/blobs", blobs)
            try await requireRefusal(holder, blobs, "contains store")
            try move(blobs, other.data + "/blobs")
            // As the hint says.
            for name in ["index.sqlite", "index.sqlite-wal", "index.sqlite-shm", "store.id"] {
                unlink(holder.data + "/" + name)
            }
            try await holder.start()
            let audit = try await fleet.owner.run("audit")
            try require(audit.exit == .code(4), "an empty store passes an audit: \(audit)")
            try require(try await fleet.owner.run("heal").exit == .code(0), "nothing is healed from the source")
            try await requireAll(fleet, documents)
        }
    }

    /// The index comes back from the blobs, and only from the right ones.
    @Test(.longForm, .timeLimit(.minutes(10))) func aLostIndexDoesNotMakeAnyStoreTheRightOne() async throws {
        try await afterBackup { fleet, holder, documents, blobs in
            await holder.stop()
            for suffix in ["", "-wal", "-shm"] { unlink(holder.data + "/index.sqlite" + suffix) }
            try move(blobs, holder.folder + "/volume")
            mkdir(blobs, 0o700)
            try await requireRefusal(holder, blobs, "is empty")
            rmdir(blobs)
            try move(holder.folder + "/volume", blobs)
            try await holder.start()
            try await requireAll(fleet, documents)
        }
    }
}
