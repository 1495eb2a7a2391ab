import QuloudCore
import QuloudCrypto
import QuloudServices
import Synchronization

/// Who was let in. Nothing of it is kept when the process ends.
///
/// `quloud page` shows a code that is good once. The page gives it for a key, keeps that in the browser for this address and port alone, and
/// sends it with whatever it asks: no cookie, which other servers on this machine would get as well.
package final class Access: Sendable {
    private enum Purpose: Sendable {
        case code, session
        /// To fetch one thing, by an address that a browser can open.
        case download(LookRequest)
    }
    private struct Grant {
        let purpose: Purpose
        var end: Duration
    }

    private let time: any TimeSource
    private let entropy: any Entropy
    /// By the hash of the secret, so that how long a look takes tells nothing about it.
    private let grants = Mutex<[Bytes32: Grant]>([:])

    package static let codeGoodFor: Duration = .seconds(600)
    /// Since it was last used.
    package static let sessionGoodFor: Duration = .seconds(7 * 86_400)
    static let downloadGoodFor: Duration = .seconds(60)
    private static let grantsMax = 1000

    package init(_ time: any TimeSource, _ entropy: any Entropy) { (self.time, self.entropy) = (time, entropy) }

    package func newCode() -> String { add(.code, for: Self.codeGoodFor) }

    /// nil for a code that is none, was used, or is too old.
    package func session(for code: String) -> String? {
        guard case .code = take(code) else { return nil }
        return add(.session, for: Self.sessionGoodFor)
    }

    /// Whether the request is from somebody who was let in.
    package func isLetIn(_ request: HTTPRequest) -> Bool {
        guard let header = request.headers["authorization"], header.hasPrefix("Bearer ") else { return false }
        let key = Self.hash(String(header.dropFirst(7)))
        return grants.withLock { grants in
            guard let grant = grants[key], case .session = grant.purpose, grant.end > time.uptime else { return false }
            grants[key]?.end = time.uptime + Self.sessionGoodFor
            return true
        }
    }

    /// Ends the session that the request belongs to.
    func leave(_ request: HTTPRequest) {
        let key = Self.hash(String((request.headers["authorization"] ?? "").dropFirst(7)))
        grants.withLock { _ = $0.removeValue(forKey: key) }
    }

    /// Nobody is let in any more.
    package func endAll() { grants.withLock { $0 = [:] } }

    func ticket(for download: LookRequest) -> String { add(.download(download), for: Self.downloadGoodFor) }

    func download(for ticket: String) -> LookRequest? {
        guard case .download(let request) = take(ticket) else { return nil }
        return request
    }

    // MARK: Secrets

    private func add(_ purpose: Purpose, for span: Duration) -> String {
        let secret = Self.text(entropy.bytes(16))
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

    /// What is good once is gone now; a session is none of it.
    private func take(_ secret: String) -> Purpose? {
        let key = Self.hash(secret)
        return grants.withLock { grants in
            guard let grant = grants[key] else { return nil }
            if case .session = grant.purpose { return nil }
            grants[key] = nil
            return grant.end > time.uptime ? grant.purpose : nil
        }
    }

    private static func hash(_ secret: String) -> Bytes32 { SHA256.hash(Array(secret.utf8)) }

    /// 128 bits in letters and digits that nobody takes for one another.
    private static func text(_ bytes: [UInt8]) -> String {
        let letters = Array("abcdefghjkmnpqrstuvwxyz023456789")
        var (result, rest, bits) = ("", 0, 0)
        for byte in bytes {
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
