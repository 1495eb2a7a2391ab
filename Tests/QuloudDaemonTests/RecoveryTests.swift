import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudServices
import QuloudSystem
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite(.serialized) struct RecoveryTests {
    @Test(.timeLimit(.minutes(10))) func anInterruptedRecoveryIsNoOwnerAndCanBeRepeated() async throws {
        try await Fleet.with(holders: 3) { fleet, owner, words in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            _ = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner)
            let node = fleet.node("recovered") { $0.holder.enabled = false }
            let recover = {
                try await QuloudNode.recover(
                    words: words, configuration: node, overriding: [],
                    configurationFile: fleet.folder + "/recovered.toml", logger: .silent, emit: { _ in })
            }
            #expect(try await recover().snapshots == 1)
            let directory = DataDirectory(path: node.node.dataDirectory)
            func asides() throws -> [String] {
                let folder = try FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY)
                return try folder.names().map { String(decoding: $0, as: UTF8.self) }.filter { $0.contains(".before-") }
            }
            #expect(try asides().isEmpty)
            // The same owner with an old catalog: that one is kept aside.
            #expect(try await recover().snapshots == 1)
            #expect(try asides().isEmpty == false)
            await #expect(throws: Failure.self, "never over another owner") {
                let other = try RecoveryWords.encode(SecretBytes(random: OwnerKeys.rootCount))
                _ = try await QuloudNode.recover(
                    words: other, configuration: node, overriding: [],
                    configurationFile: fleet.folder + "/recovered.toml", logger: .silent, emit: { _ in })
            }
            let kept = try await fleet.perform(SnapshotsRequest(), node)
            #expect(kept.count == 1)

            // A recovery that was killed after it had begun, and one after it that finds no broker: what was there comes back.
            let aside = OwnerAside(directory, at: SystemTime().now)
            try AtomicFile.write(aside.name, to: Array(directory.recoveryMark.utf8))
            try aside.moveAway()
            var cutOff = node
            cutOff.fabric.broker = .urls(["nats://127.0.0.1:1"])
            cutOff.fabric.connectTimeout = .seconds(1)
            let unreachable = cutOff
            await #expect(throws: Failure.self) {
                _ = try await QuloudNode.recover(
                    words: words, configuration: unreachable, overriding: [],
                    configurationFile: fleet.folder + "/recovered.toml", logger: .silent, emit: { _ in })
            }
            #expect(try await fleet.perform(SnapshotsRequest(), node).count == 1)

            // As a crash in the middle leaves it.
            try AtomicFile.write([], to: Array(directory.recoveryMark.utf8))
            await #expect(throws: Failure.self) { try await fleet.perform(SnapshotsRequest(), node) }
            #expect(try await recover().snapshots == 1)
            let snapshots = try await fleet.perform(SnapshotsRequest(), node)
            #expect(snapshots.count == 1)
            #expect(!directory.isRecovering)
        }
    }
}
