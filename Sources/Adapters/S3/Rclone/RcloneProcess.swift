import Dispatch
import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem

/// Where rclone is, and how it is started.
package struct RcloneProgram: Sendable {
    /// Nil looks for it in PATH at each start, so that installing it needs no restart.
    package var path: String?
    package var keeperSocket = RcloneKeeper.socketPath
    /// Without a keeper, rclone gets its folder here. Root's own may be closed to rclone's user.
    package var folder = ProcessUser.isRoot ? "/tmp" : Environment.all()["TMPDIR"] ?? "/tmp"

    package init() {}

    package func find() throws(Failure) -> String {
        if let found = path ?? ConfinedRun.find("rclone"), access(found, X_OK) == 0 { return found }
        throw Failure(
            .notFound, "rclone is not installed",
            hint: "install it with `sudo apt install rclone`, or from https://rclone.org/install")
    }
}

/// A running `rclone rcd`, which answers on loopback to one random password. It ends when this is released.
final class RcloneProcess: Sendable {
    let port: UInt16
    /// As libcurl takes it.
    let login: String
    let end: @Sendable () -> Void
    /// The pipe from its standard error, which is never logged: it may quote secrets.
    private let output: FileDescriptor

    private static let proxies = ["http_proxy", "https_proxy", "no_proxy"].flatMap { [$0, $0.uppercased()] }
    private static let announcement = "Serving remote control on "

    init(_ program: RcloneProgram, for address: RemoteAddress, _ settings: RemoteSettings) async throws {
        let password = Hex.encode(RandomSource.bytes(32))
        let (path, thread) = (try program.find(), BlockingPool(label: "quloud.rclone.start", width: 1))
        var ends: [Int32] = [0, 0]
        guard pipe(&ends) == 0 else { throw Errno(errno, "pipe") }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        let output = FileDescriptor(ends[0])
        let writing = FileDescriptor(ends[1])
        let inherited = Environment.all().filter { Self.proxies.contains($0.key) }.map { "\($0.key)=\($0.value)" }
        let launch = RcloneLaunch(
            path: path, program: try .open(Array(path.utf8), O_RDONLY), address: address, settings: settings,
            environment: inherited + ["RCLONE_RC_USER=quloud", "RCLONE_RC_PASS=\(password)"], output: writing)
        let end: @Sendable () -> Void
        if RcloneKeeper.isInstalled(at: program.keeperSocket) {
            let connection = try await thread.run { try RcloneKeeper.ask(at: program.keeperSocket, for: launch) }
            end = { connection.hangUp() }
        } else {
            let sandbox = try await RcloneSandbox(launch, in: program.folder)
            end = { sandbox.end() }
        }
        try writing.close()
        port = try await withTaskCancellationHandler {
            try await thread.run { try Self.port(in: output, hiding: settings.secrets) }
        } onCancel: {
            end()
        }
        (login, self.end, self.output) = ("quloud:\(password)", end, output)
        DispatchQueue(label: "quloud.rclone.output").async {
            while (try? output.readSome(16 << 10).isEmpty) == false {}
        }
    }

    deinit { end() }

    /// Once it is false, any user's program may have the port.
    var isRunning: Bool {
        var state = pollfd(fd: output.number, events: 0, revents: 0)
        return withExtendedLifetime(output) { poll(&state, 1, 0) <= 0 }
    }

    /// Blocks until rclone has said where it listens.
    private static func port(in output: FileDescriptor, hiding secrets: [String]) throws(Failure) -> UInt16 {
        let deadline = ContinuousClock.now + MediumDeadline.unresponsive
        var said = ""
        while ContinuousClock.now < deadline, said.utf8.count < 64 << 10 {
            var state = pollfd(fd: output.number, events: Int16(POLLIN), revents: 0)
            guard poll(&state, 1, 1000) > 0 else { continue }
            guard let bytes = try? output.readSome(4096), !bytes.isEmpty else { break }
            said += String(decoding: bytes, as: UTF8.self)
            guard let start = said.firstRange(of: announcement)?.upperBound,
                let host = said[start...].firstRange(of: "127.0.0.1:")
            else { continue }
            let digits = said[host.upperBound...].prefix(while: \.isNumber)
            if digits.endIndex < said.endIndex, let port = UInt16(digits) { return port }
        }
        let lines = said.split(separator: "\n")
        let telling = lines.first { $0.hasPrefix("panic") || $0.hasPrefix("Error") } ?? lines.last
        let last = telling.map { " (\"\(RcloneFault.quote(String($0), hiding: secrets))\")" }
        throw Failure(.failed, "rclone did not start\(last ?? ""); it must be version 1.60 or later, and not a snap")
    }
}
