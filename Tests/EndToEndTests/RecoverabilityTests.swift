import Foundation
import Glibc
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Status, backup and repair report what was observed, not what was configured.
@Suite struct RecoverabilityTests {
    /// Offline holders are not declared lost within a test.
    private static let patient = ["QULOUD_AUDIT_GRACE": "72h"]

    @Test(.timeLimit(.minutes(10))) func anOfflineHolderIsNoProtectionAndCanBeDeclaredLost() async throws {
        try await Fleet.with(holders: 1, quorum: 1, owner: Self.patient) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            #expect(try await fleet.owner.run("status", "--if-lost", "this-machine").exit == .code(0))
            let forecast = try await fleet.owner.run("status", "--if-lost", "holder1")
            #expect(forecast.exit == .code(3) && forecast.text.contains(documents.path + "/"), "\(forecast)")
            #expect(try await fleet.owner.run("status", "--if-lost", "nobody").exit == .code(10))
            #expect(try await fleet.owner.run("status", "--if-lost", "this-site").exit == .code(2))
            #expect(try await fleet.owner.run("friends", "lost", "holder1").exit == .code(2))

            let second = try await fleet.join(2)
            await fleet.holders[0].stop()
            let backup = try await fleet.owner.run("backup", documents.path, "--json")
            let report = try backup.object(BackupReport.self)
            #expect(backup.exit == .code(3) && !report.isProtected && report.offlineHolders == ["holder1"], "\(backup)")
            #expect(try await fleet.findings().contains(.notRestorable))
            let heal = try await fleet.owner.run("heal")
            #expect(heal.exit == .code(3) && heal.text.contains("holder1 is offline"), "\(heal)")

            #expect(try await fleet.owner.run("friends", "lost", "holder1").exit == .code(0))
            #expect(try await fleet.owner.run("heal").exit == .code(0))
            try await fleet.awaitFindings([])
            #expect(try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/out").exit == .code(0))
            await second.stop()
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func anAuditWithNothingLeftToChallengeIsNoSuccess() async throws {
        try await Fleet.with(holders: 1, quorum: 1, owner: Self.patient) { fleet in
            try fleet.folder.write("letter", "text")
            #expect(try await fleet.owner.run("backup", fleet.folder.path + "/letter").exit == .code(0))
            await fleet.holders[0].stop()
            #expect(try await fleet.owner.run("friends", "lost", "holder1").exit == .code(0))
            let audit = try await fleet.owner.run("audit")
            #expect(audit.exit == .code(4) && audit.text.contains("no replica left"), "\(audit)")

            // The friend was only away, and an audit by hand is enough to find its copies again.
            try await fleet.holders[0].start()
            #expect(try await fleet.owner.run("audit").exit == .code(0))
            #expect(try await !fleet.findings().contains(.notRestorable))
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func anExportTakesNothingFromWhatFriendsHave() async throws {
        try await Fleet.with(holders: 1, quorum: 1, owner: Self.patient) { fleet in
            let folder = fleet.folder.path
            let documents = try Documents(at: folder + "/documents", megabytes: 1)
            try await fleet.configure(
                "[[backup]]\nname = \"docs\"\npaths = [\"\(documents.path)\"]\nkeep = { last = 1 }")
            let first = try await fleet.owner.run("backup", "docs", "--json").object(BackupReport.self).snapshot
            try documents.write("film", SeededEntropy(seed: 7).bytes(900_000))
            let export = try await fleet.owner.run("export", folder + "/disk", "docs")
            #expect(export.exit == .code(0), "\(export)")
            #expect(try await fleet.findings().contains(.notRestorable))

            await fleet.owner.stop()
            let new = Node("new", in: fleet.folder, fleet.owner.settings)
            let recovery = try await fleet.recover(on: new)
            #expect(recovery.text.contains("2 snapshots"), "\(recovery)")
            #expect(try await new.run("restore", first, "--to", folder + "/out").exit == .code(0))
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func overlappingSetsAreRestoredWithoutConflict() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let home = fleet.folder.path + "/home"
            try FileManager.default.createDirectory(atPath: home + "/docs", withIntermediateDirectories: true)
            try fleet.folder.write("home/docs/letter", "old")
            try #require(link(home + "/docs/letter", home + "/second name") == 0)
            #expect(try await fleet.owner.run("backup", home).exit == .code(0))
            unlink(home + "/docs/letter")
            try fleet.folder.write("home/docs/letter", "new")
            #expect(try await fleet.owner.run("backup", home + "/docs").exit == .code(0))
            let restored = try await fleet.owner.run("restore", "--all", "--to", fleet.folder.path + "/out")
            #expect(restored.exit == .code(0), "\(restored)")
            for (name, text) in [("docs/letter", "new"), ("second name", "old")] {
                #expect(try String(contentsOfFile: "\(fleet.folder.path)/out\(home)/\(name)", encoding: .utf8) == text)
            }
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aMissingOwnerKeyOrNotifierSecretIsNotGreen() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            try await fleet.configure(
                "[[notify]]\nwebhook = \"http://127.0.0.1:9/\"\nsecret_file = \"\(fleet.folder.path)/gone\"")
            #expect(try await fleet.findings().contains(.messagesStuck))
            await fleet.owner.stop()
            unlink(fleet.owner.data + "/owner.key")
            #expect(try await fleet.findings().contains(.ownerMissing))
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func copiesAtThisSiteDoNotCountWhileAnotherSiteHasSpace() async throws {
        let settings = Self.patient.merging(["QULOUD_NODE_LABEL": "holder1"]) { $1 }
        try await Fleet.with(holders: 1, quorum: 1, owner: settings) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 2)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            let alone = try await fleet.owner.run("status")
            #expect(
                alone.exit == .code(0) && alone.text.contains("would not survive the loss of this site"), "\(alone)")
            #expect(try await fleet.owner.run("status", "--if-lost", "this-site").exit == .code(3))

            let friend = try await fleet.join(2)
            #expect(try await fleet.owner.run("heal").exit == .code(0))
            #expect(try await fleet.owner.run("status", "--if-lost", "this-site").exit == .code(0))
            let before = fleet.holders[0].blobs
            for number in 0..<8 {
                try documents.write("new\(number)", SeededEntropy(seed: UInt64(number)).bytes(600_000))
            }
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            #expect(fleet.holders[0].blobs == before)
            await fleet.holders[0].stop()
            #expect(try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/out").exit == .code(0))
            await friend.stop()
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func sharedChunksGetTheStrongestRedundancyOfAnySet() async throws {
        try await Fleet.with(holders: 4, quorum: 1, owner: Self.patient) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 2)
            try await fleet.configure(
                """
                [[backup]]
                name = "cheap"
                paths = ["\(documents.path)"]
                [[backup]]
                name = "safe"
                paths = ["\(documents.path)"]
                pieces = "2 of 4"
                """)
            #expect(try await fleet.owner.run("backup", "cheap").exit == .code(0))
            #expect(try await fleet.owner.run("status").text.hasPrefix("safe has not been backed up yet"))
            let safe = try await fleet.owner.run("backup", "safe", "--json").object(BackupReport.self)
            #expect(safe.isProtected && safe.spareHolders == 2)
            // The weaker set writes the list of snapshots last.
            #expect(try await fleet.owner.run("backup", "cheap").exit == .code(0))
            #expect(try await fleet.status().recoverability?.item(ofSet: "safe")?.spareHolders == 2)
            let before = fleet.holders.map(\.blobs.count)
            #expect(try await fleet.owner.run("share", "safe@latest", "--reseal").exit == .code(0))
            let added = zip(fleet.holders, before).map { $0.blobs.count - $1 }
            #expect(try await fleet.status().chunksInPieces > 0 && added.allSatisfy { $0 > 0 }, "\(added)")
            for holder in fleet.holders.prefix(2) { await holder.stop() }
            let restored = try await fleet.owner.run("restore", "safe@latest", "--to", fleet.folder.path + "/out")
            #expect(restored.exit == .code(0), "\(restored)")
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aFriendWithTheOnlyCopiesIsRemovedOnlyOnceTheyAreMoved() async throws
    {
        let folder = try TestFolder()
        let settings = [
            "QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true", "QULOUD_HOLDER_RESERVE_FREE": "1 MiB",
            "QULOUD_BROKER_PUBLIC_HOST": "127.0.0.1", "QULOUD_HEAL_AUTOMATIC": "false",
        ]
        let host = Node("host", in: folder, settings)
        try await host.make("--quorum", "1")
        try await host.start()
        func join(_ name: String) async throws -> Node {
            let friend = Node(name, in: folder, settings)
            let invitation = try await host.run("invite", name, "--ticket", "--json").object(InviteReport.self)
            _ = try await friend.run("join", invitation.address, invitation.code, "--data-dir", friend.data)
            try await friend.start()
            return friend
        }
        let garden = try await join("garden")
        let documents = try Documents(at: folder.path + "/documents", megabytes: 1)
        #expect(try await host.run("backup", documents.path).exit == .code(0))
        // Only the friend has the files now.
        try FileManager.default.removeItem(atPath: documents.path)
        let refused = try await host.run("friends", "remove", "garden")
        #expect(refused.exit == .code(3) && refused.text.contains("--force"), "\(refused)")
        let shed = try await join("shed")
        let removed = try await host.run("friends", "remove", "garden")
        #expect(removed.exit == .code(0), "\(removed)")
        await garden.stop()
        #expect(try await host.run("status").exit == .code(0))
        #expect(try await host.run("restore", "latest", "--to", folder.path + "/out").exit == .code(0))
        await shed.stop()
        await host.stop()
    }
}
