import QuloudCore
import QuloudCrypto
import QuloudServices
import Synchronization

/// Who was let in. Sessions that began with a link end with the process; `PasswordLogin` keeps the others.
///
/// `quloud page` shows a code that is good once. The page gives it for a key, keeps that in the browser for this address and port alone, and
/// sends it with whatever it asks: no cookie, which other servers on this machine would get as well.
package final class Access: Sendable {
    private enum Purpose: Sendable {
        case code
        case session(since: Duration)
        /// To fetch one thing, by an address that a browser can open.
        case download(Download)
    }
    private struct Grant {
        let purpose: Purpose
        var end: Duration
    }

    package let login: PasswordLogin
    private let time: any TimeSource
    private let entropy: any Entropy
    /// By the hash of the secret, so that how long a look takes tells nothing about it.
    private let grants = Mutex<[Bytes32: Grant]>([:])

    package static let codeGoodFor: Duration = .seconds(600)
    /// Since it was last used.
    package static let sessionGoodFor: Duration = .seconds(7 * 86_400)
    /// For how long after a link was opened its session may set the password without knowing it.
    package static let resetGoodFor: Duration = .seconds(900)
    static let downloadGoodFor: Duration = .seconds(3600)
    private static let grantsMax = 1000

    package init(_ time: any TimeSource, _ entropy: any Entropy, login: PasswordLogin? = nil) {
        (self.time, self.entropy, self.login) = (time, entropy, login ?? PasswordLogin(Credentials(), time, entropy))
    }

    package func newCode(goodFor span: Duration = codeGoodFor) -> String { add(.code, for: span) }

    /// nil for a code that is none, was used, or is too old.
    package func session(for code: String) -> String? {
        guard take(code: code) else { return nil }
        return add(.session(since: time.uptime), for: Self.sessionGoodFor)
    }

    /// Whether the request is from somebody who was let in.
    package func isLetIn(_ request: HTTPRequest) -> Bool {
        ageOfLink(request) != nil || request.bearer.map(login.hasSession) == true
    }

    /// How long ago the request's session began with a link; nil if it did not.
    func ageOfLink(_ request: HTTPRequest) -> Duration? {
        guard let key = request.bearer.map(Self.hash) else { return nil }
        let now = time.uptime
        return grants.withLock { grants in
            guard let grant = grants[key], case .session(let since) = grant.purpose, grant.end > now else { return nil }
            grants[key]?.end = now + Self.sessionGoodFor
            return now - since
        }
    }

    /// Ends the session that the request belongs to.
    func leave(_ request: HTTPRequest) async throws {
        guard let key = request.bearer else { return }
        grants.withLock { _ = $0.removeValue(forKey: Self.hash(key)) }
        try await login.endSession(key)
    }

    /// Ends all links, and the sessions that began with one.
    func endLinks() { grants.withLock { $0 = [:] } }

    /// Nobody is let in any more.
    package func endAll() async throws {
        endLinks()
        try await login.endSessions()
    }

    func ticket(for download: Download) -> String { add(.download(download), for: Self.downloadGoodFor) }

    /// A ticket can be used again, so that a browser can resume.
    func download(for ticket: String) -> Download? {
        guard let grant = grants.withLock({ $0[Self.hash(ticket)] }), grant.end > time.uptime,
            case .download(let download) = grant.purpose
        else { return nil }
        return download
    }

    // MARK: Secrets

    private func add(_ purpose: Purpose, for span: Duration) -> String {
        let secret = Self.secret(from: entropy)
        let now = time.uptime
        grants.withLock { grants in
            grants = grants.filter { $0.value.end > now }
            // Whoever runs a script in a loop pushes out what ends first.
            if grants.count >= Self.grantsMax, let first = grants.min(by: { $0.value.end < $1.value.end }) {
                grants[first.key] = nil
            }
            grants[Self.hash(secret)] = Grant(purpose: purpose, end: now + span)
        }
        return secret
    }

    /// A code is good once.
    private func take(code: String) -> Bool {
        let key = Self.hash(code)
        return grants.withLock { grants in
            guard let grant = grants[key], case .code = grant.purpose else { return false }
            grants[key] = nil
            return grant.end > time.uptime
        }
    }

    private static func hash(_ secret: String) -> Bytes32 { SHA256.hash(Array(secret.utf8)) }

    /// 128 bits in letters and digits that nobody takes for one another.
    static func secret(from entropy: any Entropy) -> String {
        let letters = Array("abcdefghjkmnpqrstuvwxyz023456789")
        var (result, rest, bits) = ("", 0, 0)
        for byte in entropy.bytes(16) {
            (rest, bits) = (rest << 8 | Int(byte), bits + 8)
            while bits >= 5 {
                bits -= 5
                result.append(letters[rest >> bits & 31])
            }
            rest &= 31
        }
        return result
    }
}
