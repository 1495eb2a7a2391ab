import QuloudCore
import QuloudCrypto
import QuloudPresentation
import QuloudSystem
import Synchronization

/// The password of the web UI, and the sessions that were opened with it. Both survive restarts.
package final class PasswordLogin: Sendable {
    /// Each has a limit of its own, so that a stranger's guesses do not obstruct a user who is signed in.
    enum Purpose { case signIn, confirmation }

    private let time: any TimeSource
    private let entropy: any Entropy
    private let credentials: Mutex<Credentials>
    private let save: @Sendable (Credentials) throws -> Void
    private let limits = Mutex<[Purpose: AttemptLimit]>([:])
    /// One at a time: each hash takes 64 MiB, and each write builds on the last.
    private let pool = BlockingPool(label: "quloud.page.login", width: 1)

    /// Since it was last used.
    package static let sessionGoodFor: Duration = .seconds(30 * 86_400)
    private static let sessionsMax = 100

    /// - Parameter save: makes them durable. It may block.
    package init(
        _ credentials: Credentials = Credentials(), _ time: any TimeSource, _ entropy: any Entropy,
        save: @escaping @Sendable (Credentials) throws -> Void = { _ in }
    ) {
        self.credentials = Mutex(credentials)
        (self.time, self.entropy, self.save) = (time, entropy, save)
    }

    package var hasPassword: Bool { credentials.withLock { $0.password != nil } }
    var isPhraseUnchecked: Bool { credentials.withLock { $0.isPhraseUnchecked } }

    package func setPhraseUnchecked(_ value: Bool) async throws { try await change { $0.isPhraseUnchecked = value } }

    // MARK: The password

    /// Ends all sessions, and returns the key of a new one.
    func setPassword(_ password: String) async throws -> String {
        let salt = entropy.bytes(Argon2id.saltCount)
        let hash = try await pool.run { try PasswordHash(password, salt: salt) }
        try await change { ($0.password, $0.sessions) = (hash, [:]) }
        limits.withLock { $0 = [:] }
        return try await newSession()
    }

    /// - Throws: `Refusal` unless it is the password.
    func check(_ password: String?, for purpose: Purpose) async throws {
        guard let hash = credentials.withLock({ $0.password }) else { throw Refusal.noPassword }
        guard let password else { throw Refusal.passwordNeeded }
        let now = time.uptime
        if let wait = limits.withLock({ $0[purpose, default: AttemptLimit()].attempt(at: now) }) {
            throw Refusal.tooManyAttempts(wait)
        }
        guard try await pool.run({ try hash.matches(password) }), credentials.withLock({ $0.password }) == hash else {
            throw Refusal.wrongPassword
        }
        limits.withLock { $0[purpose]?.succeeded() }
    }

    // MARK: Sessions

    func newSession() async throws -> String {
        let key = Access.secret(from: entropy)
        let (valid, end) = (validEnds, end)
        try await change { credentials in
            let live = credentials.sessions.filter { valid.contains($0.value) }.sorted { $0.value > $1.value }
            credentials.sessions = Dictionary(uniqueKeysWithValues: live.prefix(Self.sessionsMax - 1).map { ($0, $1) })
            credentials.sessions[Self.hash(key)] = end
        }
        return key
    }

    func hasSession(_ key: String) -> Bool { expiry(of: key).map(validEnds.contains) ?? false }

    /// Writes at most once a day.
    func renew(_ key: String) async throws {
        let end = end
        guard hasSession(key), let old = expiry(of: key), end - old > 86_400_000 else { return }
        try await change { $0.sessions[Self.hash(key)] = $0.sessions[Self.hash(key)].map { _ in end } }
    }

    func endSession(_ key: String) async throws { try await change { $0.sessions[Self.hash(key)] = nil } }

    /// They end in this process even if that cannot be saved.
    func endSessions() async throws {
        guard credentials.withLock({ !$0.sessions.isEmpty }) else { return }
        defer { credentials.withLock { $0.sessions = [:] } }
        try await change { $0.sessions = [:] }
    }

    private var end: Int64 { time.now.advanced(by: Self.sessionGoodFor).milliseconds }
    /// A later end was set by a clock that was ahead, and must not keep a session open for longer.
    private var validEnds: ClosedRange<Int64> {
        let now = time.now
        return (now.milliseconds + 1)...now.advanced(by: Self.sessionGoodFor + Limits.clockSkew).milliseconds
    }

    private func expiry(of key: String) -> Int64? { credentials.withLock { $0.sessions[Self.hash(key)] } }
    private static func hash(_ key: String) -> String { SHA256.hash(Array(key.utf8)).hex }

    private func change(_ edit: @escaping @Sendable (inout Credentials) -> Void) async throws {
        try await pool.run { [self] in
            let old = credentials.withLock { $0 }
            var new = old
            edit(&new)
            guard new != old else { return }
            try save(new)
            credentials.withLock { [new] in $0 = new }
        }
    }
}
