import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@Suite struct RosterScheduleTests {
    private let fabric: Ed25519.KeyPair

    init() throws { fabric = try Self.key(1) }

    private static func key(_ seed: UInt8) throws -> Ed25519.KeyPair {
        try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: seed, count: 32)))
    }

    private func roster(_ number: UInt64, issued: Int64 = 10) -> Roster {
        Roster(
            number: number, issued: Timestamp(milliseconds: issued), host: .numbered(1), hostName: "attic",
            addresses: [], members: [])
    }

    /// When a member that has roster 5 asks next, if it asks whenever that is due at once.
    private func due(after news: HostNews...) -> Duration {
        var schedule = RosterSchedule(at: .zero)
        for item in news {
            if schedule.due <= .seconds(3) { schedule.asked(.answered(hostPushes: true), at: .zero) }
            schedule.heard(item, knowing: roster(5), by: fabric.publicKey, at: .zero)
        }
        return schedule.due
    }

    @Test func onlyAHostThatDoesNotPushIsPolledOften() {
        var schedule = RosterSchedule(at: .zero)
        schedule.asked(.answered(hostPushes: true), at: .zero)
        #expect(schedule.due == .seconds(6 * 3600))
        schedule.asked(.answered(hostPushes: false), at: .zero)
        #expect(schedule.due == .seconds(300))
        schedule.asked(.unanswered, at: .zero)
        #expect(schedule.due == .seconds(3))
    }

    @Test func aReconnectOrANewerRosterIsAReasonToAskAtOnce() {
        #expect(due(after: .connected) == .zero)
        #expect(due(after: .lost) == .seconds(3))
        #expect(due(after: .pushed(roster(6, issued: 9).signed(by: fabric))) == .zero)
        #expect(due(after: .pushed(roster(5, issued: 11).signed(by: fabric))) == .zero)
    }

    @Test func forgedOldAndReplayedRostersCauseOneRequestAMinute() throws {
        let newer = roster(6).signed(by: fabric)
        let noise: [[UInt8]] = [
            [], roster(6).signed(by: try Self.key(2)), roster(5).signed(by: fabric),
            roster(4, issued: 11).signed(by: fabric),
        ]
        for bytes in noise { #expect(due(after: .pushed(bytes)) == .seconds(60)) }
        #expect(due(after: .pushed(newer), .pushed(newer)) == .seconds(60))
    }
}
