import Glibc
import QuloudSystem

/// A `nats-server` binary and its version.
package struct ServerBinary: Sendable, Equatable {
    package let path: String
    package let version: ServerVersion

    /// The server that comes with the archive or the Debian package.
    package static let bundledPath = (OwnProgram.bundle ?? "/usr/lib/quloud") + "/nats-server"

    /// The archive's folder, if the server at `path` is started through the loader there. The official server is
    /// linked statically, and then has no such marker.
    static func bundle(of path: String) -> String? {
        guard path == bundledPath, access(path + ".dynamic", F_OK) == 0 else { return nil }
        return OwnProgram.bundle
    }

    /// Takes the configured path. Without one, prefers the bundled server to `PATH` and the usual folders, where
    /// Debian's old one may be.
    /// - Throws: `serverNotFound`, `cannotStart`.
    package static func find(
        configured: String? = nil, bundled: String = bundledPath,
        searchPath: String = getenv("PATH").map { String(cString: $0) } ?? ""
    ) async throws(BrokerError) -> ServerBinary {
        let folders = searchPath.split(separator: ":").map(String.init)
        let usual = folders + ["/usr/sbin", "/usr/local/bin", "/usr/local/sbin", "/usr/bin"]
        let candidates = configured.map { [$0] } ?? [bundled] + usual.map { $0 + "/nats-server" }
        guard let path = candidates.first(where: { $0.hasPrefix("/") && access($0, X_OK) == 0 }) else {
            throw BrokerError(
                .serverNotFound,
                configured.map { "no executable found at \($0)" } ?? "nats-server is not installed")
        }
        let output: String
        do throws(ChildProcess.SpawnError) {
            let command = bundle(of: path).map { [OwnProgram.loader(in: $0), "--library-path", $0, path] } ?? [path]
            output = try await CapturedRun.run(command[0], command.dropFirst() + ["--version"]).output
        } catch {
            throw BrokerError(.cannotStart, error.description)
        }
        guard let version = ServerVersion(in: output) else {
            throw BrokerError(.cannotStart, "\(path) is not a nats-server program")
        }
        return ServerBinary(path: path, version: version)
    }
}

/// `major.minor.patch` of a NATS server.
package struct ServerVersion: Sendable, Comparable, CustomStringConvertible {
    package let major: Int
    package let minor: Int
    package let patch: Int

    package init(_ major: Int, _ minor: Int, _ patch: Int) {
        self.major = major
        self.minor = minor
        self.patch = patch
    }

    /// Finds the first `1.2.3` in a text such as `nats-server: v2.9.10` or `2.15.1-RC.2`.
    package init?(in text: String) {
        for word in text.split(whereSeparator: { !$0.isNumber && $0 != "." }) {
            let numbers = word.split(separator: ".").map { Int($0) }
            guard numbers.count >= 3, let major = numbers[0], let minor = numbers[1], let patch = numbers[2] else {
                continue
            }
            self.init(major, minor, patch)
            return
        }
        return nil
    }

    package var description: String { "\(major).\(minor).\(patch)" }

    package static func < (left: Self, right: Self) -> Bool {
        (left.major, left.minor, left.patch) < (right.major, right.minor, right.patch)
    }
}
