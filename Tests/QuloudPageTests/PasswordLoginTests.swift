import FoundationEssentials
import QuloudCore
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudPage

@Suite struct PasswordLoginTests {
    private final class Disk: Sendable {
        let bytes = Mutex(Data())
    }

    private let time = ManualTime()
    private let disk = Disk()
    private static let password = "café au lait, noir"

    /// As after a restart.
    private func open() -> PasswordLogin {
        let known = try? JSONDecoder().decode(Credentials.self, from: disk.bytes.withLock { $0 })
        return PasswordLogin(known ?? Credentials(), time, SeededEntropy(seed: UInt64(time.now.milliseconds))) {
            [disk] in
            let bytes = try JSONEncoder().encode($0)
            disk.bytes.withLock { $0 = bytes }
        }
    }

    @Test func passwordAndSessionSurviveARestartAsHashes() async throws {
        let key = try await open().setPassword(Self.password)
        let stored = String(decoding: disk.bytes.withLock { $0 }, as: UTF8.self)
        #expect(!stored.contains(key) && !stored.contains("lait"))
        #expect(stored.contains(#""passes":3"#) && stored.contains(#""memoryBytes":67108864"#))
        #expect(open().hasSession(key))
        try await open().check("cafe\u{301} au lait, noir", for: .signIn)
        await #expect(throws: Refusal.wrongPassword) { try await open().check("cafe au lait, noir", for: .signIn) }
    }

    @Test func aShortPasswordChangesNothing() async {
        await #expect(throws: Failure.self) { try await open().setPassword("123456789") }
        #expect(!open().hasPassword)
    }

    @Test func sessionsEnd() async throws {
        let login = open()
        let first = try await login.setPassword(Self.password)
        let (used, unused) = (try await login.newSession(), try await login.newSession())
        try await login.endSession(first)
        #expect(!open().hasSession(first))
        time.advance(by: PasswordLogin.sessionGoodFor - .seconds(1))
        try await login.renew(used)
        time.advance(by: .seconds(2))
        try await login.renew(unused)
        #expect(open().hasSession(used) && !open().hasSession(unused))
        _ = try await login.setPassword("another password")
        #expect(!login.hasSession(used))
    }

    @Test func aClockThatWasAheadKeepsNoSessionOpen() async throws {
        let ahead = ManualTime()
        ahead.advance(by: .seconds(330 * 86_400))
        let earlier = PasswordLogin(Credentials(), ahead, SeededEntropy(seed: 1)) { [disk] in
            let bytes = try JSONEncoder().encode($0)
            disk.bytes.withLock { $0 = bytes }
        }
        let key = try await earlier.newSession()
        #expect(earlier.hasSession(key) && !open().hasSession(key))
        _ = try await open().newSession()
        time.advance(by: .seconds(331 * 86_400))
        #expect(!open().hasSession(key), "it does not return on its date")
    }

    @Test func parallelGuessesAreLimited() async throws {
        let login = open()
        _ = try await login.setPassword(Self.password)
        let tried = await withTaskGroup { group in
            for number in 0..<40 {
                group.addTask {
                    do { try await login.check("guess \(number)", for: .signIn) } catch { return error as? Refusal }
                    return nil
                }
            }
            return await group.reduce(0) { $0 + ($1 == .wrongPassword ? 1 : 0) }
        }
        #expect(tried == 5)
        await #expect(throws: Refusal.tooManyAttempts(.seconds(2))) {
            try await login.check(Self.password, for: .signIn)
        }
        try await login.check(Self.password, for: .confirmation)
        time.advance(by: .seconds(2))
        try await login.check(Self.password, for: .signIn)
    }

    @Test func aDayAllowsFewGuesses() {
        var limit = AttemptLimit()
        #expect((0..<86_400).count { limit.attempt(at: .seconds($0)) == nil } <= 300)
    }
}
