import Dispatch
import Glibc
import QuloudCore
import Synchronization
import Testing

@testable import QuloudFiles
@testable import QuloudSystem

@Suite struct SourcePathTests {
    @Test func noLinkIsFollowedWhereOpenat2IsRefused() async throws {
        await #expect(processExitsWith: .success) {
            try await TestFolder.with { folder in
                try folder.folder("real").folder("deep").file("file", "abc")
                try folder.symlink("link", to: "real")
                try folder.symlink("real/last", to: "deep/file")
                try Self.refuseOpenat2InThisThread()
                let file = try FileDescriptor.openForReading(withoutLinks: folder["real/deep/file"])
                #expect(try file.read(at: 0, count: 9) == Array("abc".utf8))
                #expect(try FileDescriptor.openForReading(withoutLinks: Array("/".utf8)).status().kind == .directory)
                for (path, flags) in [("link/deep/file", 0), ("real/last", 0), ("link/deep", FileDescriptor.pathOnly)] {
                    let error = #expect(throws: Errno.self) {
                        try FileDescriptor.openForReading(withoutLinks: folder[path], flags)
                    }
                    #expect(error.map { TreeError($0).kind } == .changed, "\(path)")
                }
            }
        }
    }

    /// Installs the filter that systemd does for `RestrictSUIDSGID=yes`; see seccomp(2).
    private static func refuseOpenat2InThisThread() throws {
        typealias Control = @convention(c) (Int32, UInt, UInt, UInt, UInt) -> Int32
        let prctl = unsafeBitCast(try #require(dlsym(dlopen(nil, RTLD_NOW), "prctl")), to: Control.self)
        func instruction(_ code: UInt64, otherwiseSkip: UInt64 = 0, _ value: UInt64) -> UInt64 {
            code | otherwiseSkip << 24 | value << 32
        }
        // Load the call's number; 437 fails with ENOSYS, all others pass.
        let filter = [
            instruction(0x20, 0), instruction(0x15, otherwiseSkip: 1, 437), instruction(6, 0x5_0000 | UInt64(ENOSYS)),
            instruction(6, 0x7fff_0000),
        ]
        let (noNewPrivileges, seccomp): (Int32, Int32) = (38, 22)
        try #require(prctl(noNewPrivileges, 1, 0, 0, 0) == 0)
        let status = filter.withUnsafeBytes { code in
            [UInt(filter.count), UInt(bitPattern: code.baseAddress)].withUnsafeBytes {
                prctl(seccomp, 2, UInt(bitPattern: $0.baseAddress), 0, 0)
            }
        }
        try #require(status == 0)
    }

    @Test func pathsAreResolvedAsTheCLibraryDoes() async throws {
        try await TestFolder.with { folder in
            try folder.folder("real").folder("deep").file("file")
            let links = [
                "relative": "real/deep", "absolute": String(decoding: folder["real"], as: UTF8.self), "loop": "loop",
                "dangling": "gone", "top": "/", "chain": "relative/../deep/file",
            ]
            for (name, target) in links { try folder.symlink(name, to: target) }
            for name in Array(links.keys) + ["real", "gone", "real/deep/file"] {
                for ending in ["", "/", "/.", "/..", "//deep", "/file", "/../../.."] {
                    let path = folder[name + ending]
                    let found = realpath(String(decoding: path, as: UTF8.self), nil)
                    let code = errno
                    defer { free(found) }
                    do {
                        let resolved = try RealPath.resolve(path) { _ in }
                        #expect(resolved.forSystem == found.map { Array(String(cString: $0).utf8) }, "\(name + ending)")
                    } catch let error as Errno {
                        #expect(found == nil && error.code == code, "\(name + ending)")
                    }
                }
            }
        }
    }

    @Test func aStalledEntryFailsAloneAndThenAtOnce() async throws {
        try await TestFolder.with { folder in
            let calls = SourceCalls(width: 1, timeout: .seconds(2))
            let (gate, attempts) = (DispatchSemaphore(value: 0), Attempts())
            defer { gate.signal() }
            for _ in 0..<2 {
                let results = try await calls.each(["a", "stuck", "z"], in: folder.path, name: { Array($0.utf8) }) {
                    name, _, _ in
                    if name == "stuck", attempts.count.add(1, ordering: .relaxed).oldValue == 0 { gate.wait() }
                    return name
                }
                #expect(results.map { try? $0.get() } == ["a", nil, "z"])
            }
            let count = attempts.count.load(ordering: .relaxed)
            #expect(count == 1)
        }
    }

    private final class Attempts: Sendable { let count = Atomic(0) }

    @Test func aPathLiesOnTheDeepestAndLatestMount() {
        let text = """
            20 1 8:1 / / rw shared:1 - ext4 /dev/sda1 rw
            31 20 0:40 / /mnt/my\\040nas rw - nfs nas:/old rw
            32 31 0:41 / /mnt/my\\040nas rw shared:2 master:3 - nfs nas:/new rw
            """
        func source(_ path: String) -> String? {
            MountTable.mount(holding: Array(path.utf8), in: Array(text.utf8))?.source
        }
        #expect(source("/mnt/my nas/a") == "nas:/new" && source("/mnt/my nas") == "nas:/new")
        #expect(source("/mnt/my nas2") == "/dev/sda1" && source("") == "/dev/sda1")
    }

    @Test func theDatasetsOfAPoolShareIt() {
        let text = """
            20 1 8:1 / / rw - ext4 /dev/sda1 rw
            31 20 0:40 / /tank rw - zfs tank rw
            32 31 0:41 / /tank/photos rw - zfs tank/photos rw
            """
        let pools = ["/home", "/tank/backup", "/tank/photos"].map {
            MountTable.mount(holding: Array($0.utf8), in: Array(text.utf8))?.zfsPool
        }
        #expect(pools == [nil, "tank", "tank"])
    }

    @Test func aFileIsReadWholeOrRefused() async throws {
        try await TestFolder.with { folder in
            try folder.file(Array("list".utf8), [UInt8](repeating: 1, count: 100_000))
            #expect(try FileDescriptor.open(folder["list"], O_RDONLY).readToEnd(sizeMax: 100_000).count == 100_000)
            #expect(throws: Errno(EFBIG, "read")) {
                try FileDescriptor.open(folder["list"], O_RDONLY).readToEnd(sizeMax: 99_999)
            }
        }
    }
}
