import QuloudCore
import QuloudCrypto

/// Lets a program do one thing with one log, database or vault. Only the hash of its secret is kept.
package struct AccessToken: Codable, Sendable, Equatable {
    package enum Kind: String, Codable, Sendable, CaseIterable { case log, database, vault }
    package enum Right: String, Codable, Sendable, CaseIterable {
        case append, read
        /// Only for vaults.
        case ask, jobs

        /// Follows "may", and precedes the subject.
        package var verb: String {
            switch self {
            case .append: "append to"
            case .read, .ask: rawValue
            case .jobs: "run jobs on"
            }
        }
    }

    package var name: String
    package var kind: Kind
    /// The name of the log, database or vault, as it stands in routes.
    package var subject: String
    package var right: Right
    package var createdAt: Int64
    package var expiresAt: Int64?
    package var sha256: String

    static let prefix = "quloud_"

    /// A new token, and its secret.
    package static func make(
        _ name: String, _ right: Right, _ kind: Kind, _ subject: String, now: Timestamp, lasting: Duration?
    ) -> (token: AccessToken, secret: String) {
        let secret = prefix + Hex.encode(RandomSource.bytes(24))
        let token = AccessToken(
            name: name, kind: kind, subject: subject, right: right, createdAt: now.milliseconds,
            expiresAt: lasting.map { now.advanced(by: $0).milliseconds }, sha256: hash(secret))
        return (token, secret)
    }

    static func hash(_ secret: String) -> String { SHA256.hash(Array(secret.utf8)).hex }
}
