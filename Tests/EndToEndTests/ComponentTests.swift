import Foundation
import QuloudCore
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.timeLimit(.minutes(10))) struct ComponentTests {
    @Test func aBackupIsPausedResumedAndFinishedUnderANewLimit() async throws {
        try await Pair.with { pair in
            let host = pair.host
            let broker = try host.brokerID()
            let backup = try await pair.beginSlowBackup()
            let operation = try #require(try await host.operations().first { $0.name == "backup" })
            #expect(operation.subject == "slow" && operation.origin == .command)

            try await host.must("operations", "pause", "\(operation.id)")
            #expect(try await host.operations().first { $0.id == operation.id }?.isPaused == true)
            // The paused one does not keep its turn.
            try await host.must("backup", pair.folder.path + "/documents/many")
            try await host.must("operations", "resume", "\(operation.id)")
            try await eventually("the backup continues") { pair.starts == 2 }

            try await host.must("notify", "add", "command", "true", "--name", "second")
            try await host.must("config", "set", "holder.capacity", "7 GiB")
            #expect(try await host.status().holder?.capacityBytes == 7 << 30)
            _ = try await pair.reload(["backup.up": "[]", "log.format": "'json'"])
            let outcome = await backup.outcome()
            #expect(outcome.exit == .code(0), "\(outcome)")
            #expect(pair.starts == 2)
            #expect(try host.brokerID() == broker)
            #expect(host.log.contains("\"backup.finished\""))
            #expect(!pair.member.log.contains("lost the connection"), "\(pair.member.log)")

            let restored = pair.folder.path + "/restored"
            try await host.must("restore", "latest", "--to", restored)
            let source = pair.folder.path + "/documents"
            #expect(try description(of: restored + source) == description(of: source))
        }
    }

    @Test func aFirstBackupThatIsStoppedLeavesAPartialSnapshot() async throws {
        try await Pair.with { pair in
            let host = pair.host
            _ = try await pair.reload(["owner.memory_max": "'8 MiB'", "backup.up": "'500 kB/s'"])
            let backup = try await pair.beginSlowBackup()
            try await eventually("some files have arrived") {
                try await pair.member.status().holder?.storedBytes ?? 0 > 3_000_000
            }
            await host.stop()
            _ = await backup.outcome()
            try await host.start()
            let outcome = try await host.run("restore", "slow", "--to", pair.folder.path + "/partial")
            #expect(outcome.exit == .code(3) && "\(outcome)".contains("partial snapshot"), "\(outcome)")
        }
    }

    @Test(.longForm) func aKilledFirstBackupLeavesAPartialSnapshotAndContinues() async throws {
        try await Pair.with { pair in
            let host = pair.host
            _ = try await pair.reload([
                "owner.checkpoint_interval": "'1s'", "owner.memory_max": "'8 MiB'", "backup.up": "'1500 kB/s'",
            ])
            let backup = try await pair.beginSlowBackup()
            try await eventually("there is a partial snapshot") {
                try await host.status().owner?.partialSnapshots != nil
            }
            await host.stop(SIGKILL)
            _ = await backup.outcome()
            try await host.start()
            let outcome = try await host.run("restore", "slow", "--to", pair.folder.path + "/partial")
            #expect(outcome.exit == .code(3) && "\(outcome)".contains("partial snapshot"), "\(outcome)")
            _ = try await pair.reload(["backup.up": "[]"])
            try await host.must("backup", "slow")
            #expect(try await host.status().owner?.partialSnapshots == nil)
        }
    }

    @Test(.longForm) func aVolumeThatIsMountedAnewIsOpenedAgain() async throws {
        try await Pair.with { pair in
            let blobs = pair.host.data + "/blobs"
            try FileManager.default.copyItem(atPath: blobs, toPath: blobs + ".copy")
            try FileManager.default.removeItem(atPath: blobs)
            #expect(try await pair.host.status().holder?.problem != nil)
            try FileManager.default.moveItem(atPath: blobs + ".copy", toPath: blobs)
            try await eventually("the holder reopens its store") { pair.host.log.contains("started the holder") }
            try await pair.member.must("backup", pair.folder.path + "/documents/many")
        }
    }

    @Test(.longForm) func anOwnerKeyThatIsPutBackAsksForAReload() async throws {
        try await Pair.with { pair in
            let member = pair.member
            let key = member.data + "/owner.key"
            await member.stop()
            try FileManager.default.moveItem(atPath: key, toPath: key + ".away")
            try await member.start()
            let without = try await member.run("snapshots")
            #expect("\(without)".contains("owner.key is missing"), "\(without)")

            try FileManager.default.moveItem(atPath: key + ".away", toPath: key)
            let with = try await member.run("snapshots")
            #expect(with.exit == without.exit && "\(with)".contains("quloud reload"), "\(with)")
            try await member.must("reload")
            try await member.must("backup", pair.folder.path + "/documents/many")
        }
    }

    @Test func anEmptiedFileIsNotApplied() async throws {
        try await Pair.with { pair in
            try Data().write(to: URL(filePath: pair.host.configuration))
            let outcome = try await pair.host.with(["QULOUD_NODE_DATA_DIR": pair.host.data]).run("reload")
            #expect(outcome.exit != .code(0) && "\(outcome)".contains("is empty"), "\(outcome)")
        }
    }

    @Test func aMissingDiskStopsOnlyTheHolderUntilItIsBack() async throws {
        try await Pair.with { pair in
            let host = pair.host
            let blobs = host.data + "/blobs"
            await host.stop()
            try FileManager.default.moveItem(atPath: blobs, toPath: blobs + ".away")
            try await host.start()
            #expect(try await host.status().machine.failures?.map(\.component) == [.holder])
            try await host.must("page", "--json")

            let backup = try await pair.beginSlowBackup()
            let operation = try #require(try await host.operations().first { $0.name == "backup" })
            try await host.must("operations", "cancel", "\(operation.id)")
            #expect(await backup.outcome().exit == .code(130))
            try await eventually("the channel is told", within: .seconds(150)) {
                pair.text(of: "told").contains("component_failed")
            }

            try FileManager.default.moveItem(atPath: blobs + ".away", toPath: blobs)
            try await eventually("the holder starts by itself") { try await host.status().machine.failures == nil }
            try await pair.member.must("backup", pair.folder.path + "/documents/many")
        }
    }
}
