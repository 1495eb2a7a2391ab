import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What a restore finds out reaches status.
@Suite(.longForm) struct FailedRestoreTests {
    private func afterBackup(_ body: (Fleet, _ isRestorable: () async throws -> Bool?) async throws -> Void)
        async throws
    {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            try #require(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            // Neither a repair from the source nor a scheduled audit is to get there first.
            try FileManager.default.removeItem(atPath: documents.path)
            try #require(try await fleet.owner.run("pause", "1h").exit == .code(0))
            try await body(fleet) { try await fleet.status().recoverability?.items.first?.isRestorable }
        }
    }

    /// If the node belongs to another user, root restores beside the daemon, with a copy of the catalog.
    @Test(.timeLimit(.minutes(10)), .enabled(if: geteuid() == 0, "needs root"))
    func aCopyThatItsHolderDeniesStopsCounting() async throws {
        try await afterBackup { fleet, isRestorable in
            await fleet.owner.stop()
            let handed = try await Program.shell(
                "chmod 711 '\(fleet.folder.path)'; chown -R 65534:65534 '\(fleet.owner.folder)'",
                home: fleet.owner.folder, [:])
            try #require(handed.exit == .code(0), "\(handed)")
            try await fleet.owner.start()
            try #require(try await fleet.owner.run("pause", "1h").exit == .code(0))
            #expect(try await isRestorable() == true)
            try #require(fleet.holders[0].blobs.max { $0.room < $1.room }).damage()
            let restore = try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/out")
            #expect(restore.exit != .code(0), "\(restore)")
            #expect(try await isRestorable() == false)
        }
    }

    @Test(.timeLimit(.minutes(10)), arguments: ["restore", "drill"])
    func aHolderThatIsOffStopsCounting(command: String) async throws {
        try await afterBackup { fleet, isRestorable in
            #expect(try await isRestorable() == true)
            await fleet.holders[0].stop()
            let outcome =
                command == "drill"
                ? try await fleet.owner.run("drill")
                : try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/out")
            #expect(outcome.exit != .code(0), "\(outcome)")
            #expect(try await isRestorable() == false)
        }
    }
}
