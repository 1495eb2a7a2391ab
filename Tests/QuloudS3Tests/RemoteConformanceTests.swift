import Foundation
import QuloudCore
import QuloudCrypto
import QuloudS3
import QuloudSystem
import QuloudTestKit
import Testing

@Suite(.serialized, .enabled(if: RemoteServer.areInstalled, "rclone or the servers for it are not installed"))
struct RemoteConformanceTests {
    /// The short form has Debian's rclone and SFTP.
    static let combinations = Array(
        RemoteServer.all.prefix(Environment.all()["QULOUD_TEST_FORM"] == "short" ? 1 : .max))
    private let pack = NamedBlob(name: .numbered(1), bytes: [1, 2, 3])
    private var files: FileManager { .default }

    @Test(arguments: combinations) func conformsThroughRclone(_ combination: RemoteServer.Combination) async throws {
        try await RemoteServer.with(combination) { server in
            for rule in BlobStoreConformance.allCases {
                let path = "some folder/\(rule.rawValue)"
                let (here, away) = ("\(server.folder)/data/\(path)", "\(server.folder)/data/away")
                await #expect(throws: Never.self, "\(rule)") {
                    try await rule.check {
                        PortUnderTest<any BlobStore>(
                            try await server.store(path).blobs, reopen: { try await server.store(path).blobs },
                            setAway: {
                                try FileManager.default.moveItem(atPath: $0 ? here : away, toPath: $0 ? away : here)
                            })
                    }
                }
            }
        }
    }

    /// Only a lower bound, which no slow machine can miss.
    @Test(arguments: combinations) func rcloneKeepsTheUploadLimitAfterAPause(_ combination: RemoteServer.Combination)
        async throws
    {
        try await RemoteServer.with(combination) { server in
            let medium = try server.medium(uploadRate: { 100_000 })
            try await medium.create(RemoteServer.id, keyFile: [1])
            try await Task.sleep(for: .seconds(1))
            let content = RandomSource.bytes(150_000)
            let took = try await ContinuousClock().measure { try await medium.write(content, as: "heads/a.1") }
            #expect(took > .seconds(1.2))
        }
    }

    @Test(arguments: combinations) func smallFilesAreReplacedWhole(_ combination: RemoteServer.Combination) async throws
    {
        try await RemoteServer.with(combination) { server in
            let (first, unfinished) = (try await server.store(), server.folder + "/data/store/tmp")
            let recent = "\(time(nil))-b"
            for name in ["1000-a", recent] { #expect(files.createFile(atPath: "\(unfinished)/\(name)", contents: nil)) }
            first.close()
            let medium = try await server.store()
            for content: [UInt8] in [[1, 2], [3, 4], []] {
                try await medium.write(content, as: "heads/a.1")
                #expect(try await medium.read("heads/a.1") == content)
            }
            #expect(try await medium.names(in: "heads") == ["a.1"])
            #expect(try files.contentsOfDirectory(atPath: unfinished) == [recent])
            #expect(
                try files.contentsOfDirectory(atPath: server.workFolders[0] + "/work").allSatisfy { !$0.contains("-") })
            await #expect(throws: BlobStoreError.self) { try await medium.requireEmpty() }
            try await server.medium("new").requireEmpty()
            medium.close()
            #expect(server.workFolders.isEmpty)
        }
    }

    @Test(arguments: combinations) func aServerThatIsDownHasLostNothing(_ combination: RemoteServer.Combination)
        async throws
    {
        try await RemoteServer.with(combination) { server in
            let medium = try await server.store()
            try await medium.blobs.put([pack])
            try await server.obey("stop")
            await withTaskGroup(of: Void.self) { group in
                let calls: [@Sendable () async throws -> Any?] = [
                    { try await medium.identity() }, { try await medium.read("key") },
                    { try await medium.blobs.size(of: pack.name) }, { try await medium.names(in: "heads") },
                ]
                for call in calls { group.addTask { await expectAbsent(saying: "could not connect", call) } }
            }
            try await server.obey("start")
            #expect(try await medium.blobs.content(of: pack.name) == pack.bytes)
        }
    }

    @Test(arguments: combinations) func aFileThatCannotBeReadIsNotGone(_ combination: RemoteServer.Combination)
        async throws
    {
        try await RemoteServer.with(combination) { server in
            let medium = try await server.store()
            try await medium.blobs.put([pack])
            #expect(chmod("\(server.folder)/data/store/\(pack.name.description.prefix(2))/\(pack.name)", 0) == 0)
            let error = await #expect(throws: BlobStoreError.self) { try await medium.blobs.content(of: pack.name) }
            #expect(error?.kind == .failed)
        }
    }

    @Test(arguments: combinations) func aWrongLoginIsRefused(_ combination: RemoteServer.Combination) async throws {
        try await RemoteServer.with(combination) { server in
            var mistakes = [("user = ", "user = x", "refuses the login")]
            if combination.server == "sftp" { mistakes.append(("/known_hosts", "/missing", "host key")) }
            for (right, wrong, text) in mistakes {
                let medium = try server.medium(settings: server.settings { $0.replacing(right, with: wrong) })
                let error = await #expect(throws: BlobStoreError.self) { try await medium.identity() }
                #expect(error?.cause == .refused && error?.description.contains(text) == true, "\(error as Any)")
            }
        }
    }

    @Test(arguments: combinations) func rcloneIsStartedAgainAfterItEndsOrHangs(_ combination: RemoteServer.Combination)
        async throws
    {
        try await RemoteServer.with(combination) { server in
            let medium = try await server.store(patience: .seconds(8))
            kill(try server.rclone(), SIGKILL)
            try await medium.blobs.put([pack])
            kill(try server.rclone(), SIGSTOP)
            let error = await #expect(throws: BlobStoreError.self) { try await medium.identity() }
            #expect(error?.cause == .unresponsive && medium.delay.value?.cause == .unresponsive)
            #expect(try await medium.blobs.content(of: pack.name) == pack.bytes)
            #expect(medium.delay.value == nil && server.workFolders.count == 1)
        }
    }

    @Test func anIdleRcloneEndsAndIsStartedAgain() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let medium = try server.medium(time: PassingTime(haste: 30))
            defer { medium.close() }
            for round: UInt8 in 1...2 {
                try await medium.write([round], as: "note")
                let deadline = ContinuousClock.now + .seconds(60)
                while !server.workFolders.isEmpty, ContinuousClock.now < deadline {
                    try await Task.sleep(for: .milliseconds(100))
                }
                #expect(server.workFolders.isEmpty)
                #expect(try await medium.read("note") == [round])
            }
        }
    }

    @Test func rcloneRunsConfinedWithASecretPassword() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let medium = try await server.store()
            defer { medium.close() }
            let process = "/proc/\(try server.rclone())"
            func words(_ name: String) throws -> [String] {
                try FileDescriptor.open(Array("\(process)/\(name)".utf8), O_RDONLY).readToEnd(sizeMax: 1 << 16)
                    .split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
            }
            let password = try #require(try words("environ").first { $0.hasPrefix("RCLONE_RC_PASS=") }).dropFirst(15)
            #expect(try password.count == 64 && !words("cmdline").contains { $0.contains(password) })
            let status = try words("status").joined()
            #expect(status.contains("NoNewPrivs:\t1") && status.contains("CapEff:\t0000000000000000"))
            #expect(status.contains("Seccomp:\t2") && !status.contains("Uid:\t0\t"))
        }
    }

    @Test func aKeeperRunsRcloneUntilTheMediumIsClosed() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let listener = try PacketSocket.listen(at: server.scratch + "/keeper")
            async let served: Void = RcloneKeeper.serve(
                BlockingPool(label: "test.keeper", width: 1).run { try listener.accept() }, in: server.scratch)
            let medium = try server.medium(editing: {
                ($0.keeperSocket, $0.folder) = (server.scratch + "/keeper", "/missing")
            })
            await #expect(throws: Never.self) { try await medium.create(RemoteServer.id, keyFile: [1]) }
            medium.close()
            listener.hangUp()
            try await served
            #expect(server.workFolders.isEmpty)
        }
    }

    @Test func aTokenThatRcloneReplacesIsSaved() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let saved = Latest<RemoteSettings?>(nil)
            let medium = try server.medium(settings: server.settings { $0 + "token = old\n" }, renew: { saved.set($0) })
            _ = try await medium.identity()
            #expect(saved.value == nil)
            let file = server.workFolders[0] + "/work/rclone.conf"
            let text = try String(contentsOfFile: file, encoding: .utf8).replacing("token = old", with: "token = new")
            try Data(text.utf8).write(to: URL(fileURLWithPath: file))
            _ = try await medium.identity()
            #expect(try saved.value == server.settings { $0 + "token = new\n" })
        }
    }

    @Test func foldersThatANASAddsAreIgnored() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let medium = try server.medium()
            #expect(try await medium.identity() == nil)
            try await medium.write([1], as: "@eaDir/index")
            try await medium.requireEmpty()
            try await medium.create(RemoteServer.id, keyFile: [1])
            for name in ["heads/1", "heads/@eaDir/index"] { try await medium.write([1], as: name) }
            #expect(try await medium.names(in: "heads") == ["1"])
        }
    }

    @Test func aListingTellsTheSizeOfAnEmptiedPack() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            let medium = try server.medium()
            #expect(try await medium.identity() == nil)
            try await medium.create(RemoteServer.id, keyFile: [1])
            #expect(try await medium.identity() == RemoteServer.id)
            for bytes in [pack.bytes, []] {
                try await medium.write(bytes, as: "\(pack.name.description.prefix(2))/\(pack.name)")
                let size = Int64(bytes.count)
                #expect(try await medium.blobs.listing(after: nil, limit: 9) == [ListedPack(pack.name, size: size)])
                #expect(try await medium.blobs.size(of: pack.name) == size)
            }
        }
    }

    @Test func aRemoteMayWrapAnother() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            // rclone's obscured form of "potato".
            let crypt = "[box]\ntype = crypt\nremote = inner:secret\npassword = YWFhYWFhYWFhYWFhYWFhYXMaGgIlEQ\n"
            let medium = try server.medium(settings: server.settings { $0.replacing("[box]", with: "[inner]") + crypt })
            try await medium.create(RemoteServer.id, keyFile: [1])
            #expect(try await medium.identity() == RemoteServer.id)
            try await medium.blobs.put([pack])
            #expect(try await medium.blobs.read(9, at: BlobPlace(pack.name, at: 1)) == [2, 3])
            #expect(try await medium.blobs.packs(after: nil, limit: 9) == [pack.name])
        }
    }

    @Test func withoutRcloneTheErrorSaysHowToInstallIt() async throws {
        try await RemoteServer.with(RemoteServer.all[0]) { server in
            await expectAbsent(saying: "apt install rclone") {
                try await server.medium(editing: { $0.path = "/missing" }).identity()
            }
            await expectAbsent(saying: "did not start") {
                try await server.medium(editing: { $0.path = "/usr/bin/true" }).identity()
            }
        }
    }
}
