import Foundation
import Glibc
import QuloudDaemon
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What a user sees after a crash, a deleted index, or a restored disk image.
@Suite struct UncleanStopTests {
    private func restart(_ node: Node) async throws {
        unlink(node.folder + "/log")
        try await node.start()
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aKilledHolderWithoutIndexKeepsItsPromises() async throws {
        try await Fleet.with(holders: 2, quorum: 2) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 2)
            let backup = try await fleet.owner.run("backup", documents.path)
            #expect(backup.exit == .code(0), "\(backup)")
            let holder = fleet.holders[0]
            await holder.stop(SIGKILL)
            try await restart(holder)
            #expect(holder.log.contains("after an unclean shutdown; no errors found"), "\(holder.log)")
            await holder.stop(SIGKILL)
            for suffix in ["", "-wal", "-shm"] { unlink(holder.data + "/index.sqlite" + suffix) }
            try await restart(holder)
            #expect(holder.log.contains("rebuilt the index from the blobs"), "\(holder.log)")
            let audit = try await fleet.owner.run("audit")
            #expect(audit.exit == .code(0), "\(audit)")
            // It alone gives everything back.
            await fleet.holders[1].stop()
            let target = fleet.folder.path + "/restored"
            let restore = try await fleet.owner.run("restore", "latest", "--to", target)
            #expect(restore.exit == .code(0), "\(restore)")
            #expect(try description(of: target + documents.path) == description(of: documents.path))
        }
    }

    @Test(.timeLimit(.minutes(10))) func aRestoredDiskImageIsRefused() async throws {
        try await Fleet.with(holders: 2, quorum: 2) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            await fleet.owner.stop()
            let files = FileManager.default
            let image = fleet.folder.path + "/image"
            try files.copyItem(atPath: fleet.owner.data, toPath: image)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            try files.removeItem(atPath: fleet.owner.data)
            try files.copyItem(atPath: image, toPath: fleet.owner.data)
            chmod(fleet.owner.data, 0o700)

            let refused = try await fleet.owner.run("backup", documents.path, "--json")
            #expect(refused.exit == .code(13), "\(refused)")
            let complaint = try refused.object(Complaint.self)
            #expect(complaint.error.contains("head 2") && complaint.error.contains("this machine has 1"), "\(refused)")
            #expect(complaint.hint?.contains("quloud recover") ?? false, "\(refused)")

            try await restart(fleet.owner)
            try await eventually("status names the old catalog") {
                try await fleet.status().historyProblem?.contains("head 2") ?? false
            }
            let doctor = try await fleet.owner.run("doctor")
            #expect(doctor.exit == .code(3) && doctor.text.contains("head 2"), "\(doctor)")
        }
    }
}
