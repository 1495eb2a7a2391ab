import FoundationEssentials
import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudRuntime
import QuloudSQLite
import QuloudSystem

/// A token as commands show it.
package struct TokenReport: Codable, Sendable, Equatable {
    package var name: String
    /// "log", "database" or "vault".
    package var kind: String
    package var subject: String
    /// "append", "read", "ask" or "jobs".
    package var right: String
    package var createdAt: Int64
    package var expiresAt: Int64?
    /// Only when it is created.
    package var token: String?

    package var verb: String { AccessToken.Right(rawValue: right)?.verb ?? right }

    fileprivate init(_ token: AccessToken, secret: String? = nil) {
        (name, kind, subject, right) = (token.name, token.kind.rawValue, token.subject, token.right.rawValue)
        (createdAt, expiresAt, self.token) = (token.createdAt, token.expiresAt, secret)
    }
}

/// `tokens.json`. Commands change it, and the node reads it for each request, so a change holds at once. Calls block.
package struct TokenFile: Sendable {
    private let directory: DataDirectory
    private var file: StateFile<[AccessToken]> {
        StateFile(json: "tokens.json", in: directory.state, remedy: "delete it, and create the tokens again")
    }

    private static let countMax = 1000

    init(_ directory: DataDirectory) { self.directory = directory }

    package init(_ configuration: Configuration) throws(Failure) {
        self.init(configuration.directory)
        try directory.requireNode()
        try directory.requireUser()
    }

    func read() throws(Failure) -> [AccessToken] { try file.read() ?? [] }

    package func list() throws(Failure) -> [TokenReport] { try read().map { TokenReport($0) } }

    /// - Parameters: `right` and `kind` as in `TokenReport`.
    package func create(_ name: String, right: String, kind: String, subject: String, lasting: Duration?) throws
        -> TokenReport
    {
        guard let right = AccessToken.Right(rawValue: right), let kind = AccessToken.Kind(rawValue: kind) else {
            throw Failure(.usage, "a token cannot \(right) a \(kind)")
        }
        let (token, secret) = AccessToken.make(name, right, kind, subject, now: SystemTime().now, lasting: lasting)
        try change { tokens in
            guard !tokens.contains(where: { $0.name == name }) else {
                throw Failure(
                    .failed, "a token named \(name) already exists",
                    hint: "choose another name, or first run `quloud token revoke \(Wording.argument(name))`")
            }
            guard tokens.count < Self.countMax else {
                throw Failure(
                    .failed, "this node already has \(Wording.count(Self.countMax, "token"))", hint: "revoke some")
            }
            tokens.append(token)
        }
        return TokenReport(token, secret: secret)
    }

    package func revoke(_ name: String) throws -> TokenReport {
        try change { tokens in
            guard let index = tokens.firstIndex(where: { $0.name == name }) else {
                throw Failure(
                    .notFound, "there is no token named \(name)", hint: "run `quloud token list` to see the tokens")
            }
            return TokenReport(tokens.remove(at: index))
        }
    }

    /// Under a lock, or a revocation could be undone by a command that runs at the same time.
    private func change<Value>(_ change: (inout [AccessToken]) throws -> Value) throws -> Value {
        let lock = try FileDescriptor.open(Array((directory.tokens + ".lock").utf8), O_RDWR | O_CREAT, mode: 0o600)
        defer { withExtendedLifetime(lock) {} }
        guard flock(lock.number, LOCK_EX) == 0 else { throw Errno(errno, "lock \(directory.tokens)") }
        var tokens = try read()
        let value = try change(&tokens)
        try file.write(tokens)
        return value
    }
}
