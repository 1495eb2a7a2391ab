import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@Suite struct RosterExchangeTests {
    private let fabric: Ed25519.KeyPair
    private let member = NodeID.numbered(1)

    init() throws { fabric = try Self.key(1) }

    private static func key(_ seed: UInt8) throws -> Ed25519.KeyPair {
        try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: seed, count: 32)))
    }

    private func roster(_ number: UInt64, of members: some Sequence<Int>) -> [UInt8] {
        let now = Timestamp(milliseconds: 10)
        let members = members.map { number in
            let id = SHA256.hash(Array("\(number)".utf8))
            return Member(name: "m\(number)", node: NodeID(id), login: SHA256.hash(id.bytes), joined: now)
        }
        return Roster(
            number: number, issued: now, host: .numbered(0), hostName: "attic", addresses: [], members: members
        )
        .signed(by: fabric)
    }

    /// Returns the bytes sent both ways.
    /// - Parameter host: nil for a version that ignores the hash.
    @discardableResult
    private func update(_ known: [UInt8], to current: [UInt8], at host: RosterExchange?) async throws -> Int {
        let (sizes, shown) = (Gathered<Int>(), Gathered<[UInt8]>())
        let respond: @Sendable (HostMessage) -> HostMessage = {
            shown.add($0.content)
            return HostMessage(current, escrow: $0.escrow, hostPushes: true)
        }
        let response = try await RosterExchange.ask(HostMessage(known, escrow: [7])) { request in
            let response = try await host?.answer(request, from: member, respond: respond) ?? respond(request)
            sizes.add(request.content.count + response.content.count)
            return response
        }
        #expect(response.content == current && response.escrow == [7] && response.hostPushes)
        #expect(shown.all.last == known)
        return sizes.all.reduce(0, +)
    }

    @Test(arguments: [50, 200, 1000]) func aChangeCostsAMemberTheSameInAnyNetwork(size: Int) async throws {
        let (host, old) = (RosterExchange(), roster(1, of: 0..<size))
        try await update(old, to: old, at: host)
        let new = roster(2, of: (0...size).filter { $0 != size / 2 })
        let pushes = await host.pushes(of: new, to: [member], by: fabric)
        #expect(pushes.map(\.bytes.count) == [100])
        #expect(try await update(old, to: new, at: host) < 400)
    }

    @Test func anOlderOrRecoveredHostIsShownTheWholeRoster() async throws {
        for host in [nil, RosterExchange()] {
            try await update(roster(9, of: 0..<50), to: roster(10, of: 0..<49), at: host)
        }
    }

    @Test func aMemberThatSendsNoHashGetsWholeRosters() async throws {
        let (host, old, new) = (RosterExchange(), roster(1, of: 0..<50), roster(2, of: 0..<51))
        try await update(old, to: old, at: host)
        let response = try await host.answer(HostMessage(old), from: member) { _ in HostMessage(new) }
        #expect(response?.content == new)
        #expect(await host.pushes(of: new, to: [member], by: fabric).map(\.bytes) == [new])
    }

    @Test func onlyAGenuineNoticeIsAReasonToAskAtOnce() throws {
        let notice = try #require(RosterNotice(pushed: roster(2, of: 0..<3), by: fabric.publicKey))
        for (key, seconds) in [(fabric, 0), (try Self.key(2), 60)] {
            var schedule = RosterSchedule(at: .zero)
            schedule.asked(.answered(hostPushes: true), at: .zero)
            schedule.heard(.pushed(notice.signed(by: key)), knowing: nil, by: fabric.publicKey, at: .zero)
            #expect(schedule.due == .seconds(seconds))
        }
    }

    @Test func aDamagedDeltaNeverYieldsAnotherValidRoster() {
        let (old, new) = (roster(1, of: 0..<5), roster(2, of: 1..<6))
        let delta = RosterDelta.make(from: old, to: new)
        for index in delta.indices {
            var flipped = delta
            flipped[index] ^= 0xFF
            for damaged in [flipped, Array(delta[..<index])] {
                guard let result = RosterDelta.apply(damaged, to: old), result != new else { continue }
                #expect((try? Roster.verified(result, by: fabric.publicKey)) == nil)
            }
        }
    }
}
