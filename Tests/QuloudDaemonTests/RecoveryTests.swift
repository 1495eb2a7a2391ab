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
    private func recover(_ words: [String], _ request: RecoverRequest = .init(), in fleet: Fleet) async throws
        -> RecoverReport
    {
        try await QuloudNode.recover(
            words: words, request, configuration: Self.recovered(in: fleet), overriding: [],
            configurationFile: fleet.folder + "/recovered.toml", logger: .silent, emit: { _ in })
    }

    private static func recovered(in fleet: Fleet) -> Configuration {
        fleet.node("recovered") { $0.holder.enabled = false }
    }

    private func backUp(_ owner: Configuration, in fleet: Fleet) async throws {
        mkdir(fleet.folder + "/source", 0o755)
        try AtomicFile.write([1], to: Array("\(fleet.folder)/source/file".utf8), replacing: true)
        _ = try await fleet.perform(BackupRequest(paths: [RawText(fleet.folder + "/source")]), owner)
    }

    @Test(.timeLimit(.minutes(10))) func aSourceStaysGivenUpWhenTheCatalogIsMadeAgain() async throws {
        try await Fleet.with(holders: 1, quorum: 2) { fleet, owner, words in
            try await fleet.runningHolders(1..<2) { try await backUp(owner, in: fleet) }
            #expect(try await recover(words, in: fleet).awaited?.map(\.name) == ["holder1"])
            _ = try await fleet.perform(GiveUpSourcesRequest(["holder1"]), Self.recovered(in: fleet))
            #expect(try await recover(words, RecoverRequest(withoutList: true), in: fleet).awaited == nil)
        }
    }

    @Test(.timeLimit(.minutes(10))) func onlyALaterPhraseTakesThePlaceOfARecoveredOne() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet, owner, words in
            let other = fleet.node("other", quorum: 1) { $0.holder.enabled = false }
            let otherWords = try await fleet.initialise(other) ?? []
            for node in [owner, other] { try await backUp(node, in: fleet) }
            _ = try await recover(words, in: fleet)
            let refusal = await #expect(throws: Failure.self) { try await recover(otherWords, in: fleet) }
            #expect(refusal?.message.contains("a different recovery phrase") == true)
            #expect(try await QuloudNode.recoveryWords(Self.recovered(in: fleet)) == words)

            let newer = Promise<[String]>()
            _ = try await QuloudNode.changeRoot(owner, logger: .silent, emit: { _ in }) { newer.fulfil(.success($0)) }
            try await backUp(owner, in: fleet)
            #expect(try await recover(newer.value(), in: fleet).snapshots == 2)
            #expect(try await QuloudNode.recoveryWords(Self.recovered(in: fleet)) == newer.value())
        }
    }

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
