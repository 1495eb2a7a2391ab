import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudRuntime
import QuloudSystem
import QuloudTestKit
import Testing

@Suite struct SuccessionTests {
    /// An impostor at the successor's address. It has the real notice and roster, which any guest or member can get.
    private struct Broker: BrokerVisitor {
        let shown: [UInt8]
        let notice: [UInt8]
        let roster: [UInt8]
        let logins = Gathered<String>()

        func askOwnHost() {}
        func authority(at address: String) -> [UInt8] { shown }
        func ask(_ message: [UInt8], at address: String, trusting authority: [UInt8], logsIn: Bool) -> [UInt8] {
            if logsIn { logins.add(address) }
            return logsIn ? roster : notice
        }
    }

    private static func secret(_ number: UInt8) -> SecretBytes {
        SecretBytes(copying: [UInt8](repeating: number, count: 32))
    }

    @Test(arguments: [false, true]) func onlyTheAuthorityThatTheSuccessorSignedIsFollowed(isOutsider: Bool) async throws
    {
        let (own, successor) = (try NodeKeys(secret: Self.secret(1)), try NodeKeys(secret: Self.secret(2)))
        let (old, new) = (try FabricKeys(secret: Self.secret(3)), try FabricKeys(secret: Self.secret(4)))
        let (time, state) = (ManualTime(), StateDirectory(InMemoryStateStore()))
        let members = [("shed", own.id), ("garden", successor.id)].map {
            Member(name: $0, node: $1, login: $1.value, joined: time.now)
        }
        let before = Roster(
            number: 4, issued: time.now, host: .numbered(9), hostName: "hub", addresses: [], members: members)
        let after = Roster(
            number: 1, issued: time.now, host: successor.id, hostName: "garden", addresses: [], members: [members[0]])
        try state.roster.write(KnownRoster(before.signed(by: old.signing), of: old.signing.publicKey))
        let notice = TakeoverNotice(
            formerKey: old.signing.publicKey, formerNumber: 4, fabricKey: new.signing.publicKey,
            authority: try #require(Certificates.fingerprint(pem: try new.authorityCertificate())), addresses: [])
        let broker = Broker(
            shown: try (isOutsider ? FabricKeys(secret: Self.secret(5)) : new).authorityCertificate(),
            notice: notice.signed(by: successor.identity), roster: after.signed(by: new.signing))
        let context = MembershipContext(
            keys: own, state: state, friends: FriendBook(), time: time, entropy: SeededEntropy(seed: 1),
            logger: .silent, retire: { _ in })

        let report = try? await Succession(broker, context).follow("garden", at: ["garden:4222"], isForced: true) { _ in
        }
        #expect((report == nil) == isOutsider && broker.logins.all.isEmpty == isOutsider)
        #expect(try state.roster.read()?.fabricKey == (isOutsider ? old : new).signing.publicKey)
    }
}
