import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudServices
import QuloudSystem
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite(.serialized) struct RootKeysTests {
    private func change(_ owner: Configuration) async throws -> [String] {
        let words = Promise<[String]>()
        let copies = try await QuloudNode.changeRoot(owner, logger: .silent, emit: { _ in }) {
            words.fulfil(.success($0))
        }
        #expect(copies == 3)
        return try await words.value()
    }

    private func recover(_ name: String, _ words: [String], _ fleet: Fleet) async throws -> RecoverReport {
        try await QuloudNode.recover(
            words: words, configuration: fleet.node(name) { $0.holder.enabled = false }, overriding: [],
            configurationFile: "\(fleet.folder)/\(name).toml", logger: .silent, emit: { _ in })
    }

    @Test(.timeLimit(.minutes(10))) func newWordsTakeThePlaceOfTheOldOnes() async throws {
        try await Fleet.with(holders: 3) { fleet, owner, words in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            _ = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner)
            let newer = try await change(owner)
            #expect(newer != words && newer.count == 24)
            #expect(try await QuloudNode.recoveryWords(owner) == newer)
            _ = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner)
            #expect(try await fleet.perform(AuditRequest(), owner).lost.isEmpty)

            #expect(try await recover("new", newer, fleet).snapshots == 2)
            await #expect(throws: Failure.self) { _ = try await recover("old", words, fleet) }

            // Killed before the catalog had the new keys: the old ones hold, and what was written down is void.
            let directory = DataDirectory(path: owner.node.dataDirectory)
            let next = OwnerKeyFile(path: directory.nextOwnerKey)
            try next.write(SecretBytes(random: OwnerKeys.rootCount), lock: nil)
            #expect(try await fleet.perform(SnapshotsRequest(), owner).count == 2)
            #expect(access(next.path, F_OK) != 0)

            // Killed after it had them.
            let current = try await OwnerKeyFile(path: directory.ownerKey).open(PassphraseSource(owner)).root
            try next.write(current, lock: nil)
            try SecretFile.owner.write(RecoveryWords.decode(words), to: directory.ownerKey, replacing: true)
            #expect(try await fleet.perform(SnapshotsRequest(), owner).count == 2)
            #expect(try await QuloudNode.recoveryWords(owner) == newer)
        }
    }

    @Test(.timeLimit(.minutes(10))) func aLockedKeyNeedsItsPassphrase() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet, owner, words in
            func file(_ text: String) throws -> String {
                let path = "\(fleet.folder)/\(text)"
                try KeyFile.write(Array((text + "\n").utf8), to: Array(path.utf8))
                return path
            }
            let (right, wrong) = (try file("correct-horse"), try file("correct-horsf"))
            try await QuloudNode.lockOwnerKey(owner, newPassphraseIn: right, removes: false)
            let directory = DataDirectory(path: owner.node.dataDirectory)
            #expect(try OwnerKeyFile(path: directory.ownerKey).isLocked)
            let secret = try RecoveryWords.decode(words).withUnsafeBytes { Hex.encode(Array($0)) }
            let text = try AtomicFile.read(Array(directory.ownerKey.utf8), sizeMax: 4096) ?? []
            #expect(!String(decoding: text, as: UTF8.self).contains(secret))

            var (knowing, guessing) = (owner, owner)
            knowing.owner.passphraseFile = right
            guessing.owner.passphraseFile = wrong
            await #expect(throws: Failure.self) { try await fleet.perform(SnapshotsRequest(), guessing) }
            #expect(try await fleet.perform(SnapshotsRequest(), knowing).isEmpty)
            #expect(try await QuloudNode.recoveryWords(knowing) == words)
            // A running node asks for it once.
            try await fleet.running(knowing) { [knowing] in
                _ = try await fleet.perform(SnapshotsRequest(), knowing)
            }
            try await QuloudNode.lockOwnerKey(knowing, newPassphraseIn: nil, removes: true)
            #expect(try !OwnerKeyFile(path: directory.ownerKey).isLocked)
        }
    }
}
