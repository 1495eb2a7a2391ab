import Foundation
import QuloudCore
import QuloudCrypto
import QuloudS3
import QuloudSystem
import QuloudTestKit
import Testing

/// An SFTP or WebDAV server on loopback, and the rclone to reach it with. See remote_servers.py.
struct RemoteServer: Sendable {
    struct Combination: Sendable, CustomTestStringConvertible {
        let server: String
        let rclone: String
        var testDescription: String { "\(server) through \(rclone)" }
    }

    static let areInstalled =
        Environment.all()["QULOUD_TEST_REMOTES"] != nil && FileAccess.exists("/usr/bin/rclone")
    static let all = (["/usr/bin"] + [Environment.all()["QULOUD_TEST_RCLONE"].map { $0 + "/bin" }].compactMap(\.self))
        .flatMap { folder in ["sftp", "webdav"].map { Combination(server: $0, rclone: folder + "/rclone") } }
    static let id = NodeID(SHA256.hash([1]))

    let combination: Combination
    let folder: String
    /// Where rclone gets its folder.
    let scratch: String
    private let orders: FileHandle
    private let replies: FileHandle

    static func with(_ combination: Combination, _ body: (RemoteServer) async throws -> Void) async throws {
        let (process, input, output) = (Process(), Foundation.Pipe(), Foundation.Pipe())
        // The server ends with its input, so no other test's child may inherit that.
        _ = fcntl(input.fileHandleForWriting.fileDescriptor, F_SETFD, FD_CLOEXEC)
        process.executableURL = URL(fileURLWithPath: "/usr/bin/python3")
        process.arguments = ["-E", "-B", "\(Checkout.root)/scripts/lib/remote_servers.py", combination.server]
        (process.standardInput, process.standardOutput) = (input, output)
        try process.run()
        defer { try? input.fileHandleForWriting.close() }
        // Root's rclone runs as another user, who has to get there.
        let scratch = "/tmp/quloud-test-\(Hex.encode(RandomSource.bytes(8)))"
        try FileManager.default.createDirectory(atPath: scratch, withIntermediateDirectories: false)
        chmod(scratch, 0o711)
        defer { removeTree(Array(scratch.utf8)) }
        let folder = await line(from: output.fileHandleForReading)
        try #require(folder.hasPrefix("/"))
        try await body(
            RemoteServer(
                combination: combination, folder: folder, scratch: scratch, orders: input.fileHandleForWriting,
                replies: output.fileHandleForReading))
    }

    private static func line(from handle: FileHandle) async -> String {
        TextFile.secret(Array(await BlockingPool(label: "test.remote", width: 1).run { handle.availableData }))
    }

    /// - Parameter order: "stop", "start", "freeze" or "thaw".
    func obey(_ order: String) async throws {
        try orders.write(contentsOf: Data("\(order)\n".utf8))
        try #require(await Self.line(from: replies) == order)
    }

    func settings(editing edit: (String) -> String = { $0 }) throws -> RemoteSettings {
        let text = edit(try String(contentsOfFile: folder + "/rclone.conf", encoding: .utf8))
        return try RemoteSettings("box", in: Array(text.utf8), from: "rclone.conf") {
            FileManager.default.contents(atPath: $0).map(Array.init) ?? []
        }
    }

    func medium(
        _ path: String = "store", settings: RemoteSettings? = nil, patience: Duration = .seconds(120),
        time: (any TimeSource)? = nil, uploadRate: @escaping @Sendable () -> Double? = { nil },
        renew: @escaping @Sendable (RemoteSettings) -> Void = { _ in },
        editing edit: (inout RcloneProgram) -> Void = { _ in }
    ) throws -> RcloneMedium {
        let settings = try settings ?? self.settings()
        var program = RcloneProgram()
        (program.path, program.folder, program.keeperSocket) = (combination.rclone, scratch, scratch + "/none")
        edit(&program)
        return RcloneMedium(
            try #require(RemoteAddress("rclone:box:\(path)")), RemoteSource(load: { settings }, renew: { renew($1) }),
            program: program, patience: patience, time: time ?? PassingTime(), uploadRate: uploadRate)
    }

    /// A store that was made there if it was not yet.
    func store(_ path: String = "store", patience: Duration = .seconds(120)) async throws -> RcloneMedium {
        let medium = try medium(path, patience: patience)
        if try await medium.identity() == nil { try await medium.create(Self.id, keyFile: [1]) }
        #expect(try await medium.identity() == Self.id)
        return medium
    }

    /// The folders of the rclones that run for this test.
    var workFolders: [String] {
        ((try? FileManager.default.contentsOfDirectory(atPath: scratch)) ?? [])
            .filter { $0.hasPrefix("quloud-rclone-") }.map { "\(scratch)/\($0)" }
    }

    /// The one rclone that runs for this test.
    func rclone() throws -> pid_t {
        let ids = try FileManager.default.contentsOfDirectory(atPath: "/proc").compactMap { pid_t($0) }
        let folders = workFolders
        return try #require(
            ids.first {
                folders.contains((try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/\($0)/cwd")) ?? "")
            })
    }
}

struct PassingTime: TimeSource {
    /// Makes sleeps this many times shorter.
    var haste = 1
    private static let start = ContinuousClock.now
    var now: Timestamp { Timestamp(seconds: Int64(time(nil))) }
    var uptime: Duration { ContinuousClock.now - Self.start }

    func sleep(for duration: Duration) async throws { try await Task.sleep(for: duration / haste) }
}
