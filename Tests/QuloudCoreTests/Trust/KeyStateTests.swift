import QuloudCrypto
import Testing

@testable import QuloudCore

@Suite struct KeyStateTests {
    private static let start = Timestamp(seconds: 1_800_000_000)
    private static let day: Duration = .seconds(86_400)

    private static func day(_ number: Int) -> Timestamp { start.advanced(by: day * number) }

    private static func entitlement(delay: Int, from: Int = 0, until: Int? = nil) -> Entitlement {
        Entitlement(
            id: EntitlementID(1), to: "Mia", key: SHA256.hash([1]), from: day(from), until: until.map(day),
            delay: day * delay, isTransferable: false)
    }

    @Test func withoutDelayItIsThereWhileTheRightLasts() {
        let one = Self.entitlement(delay: 0, from: 2, until: 5)
        let states = (0..<7).map { KeyState.of(one, since: nil, now: Self.day($0)) }
        let (early, over) = (KeyState.early(Self.day(2)), KeyState.over(Self.day(5)))
        #expect(states == [early, early, .ready, .ready, .ready, over, over])
    }

    @Test func withDelayItIsThereForAMonthAfterIt() {
        let one = Self.entitlement(delay: 14)
        #expect(KeyState.of(one, since: nil, now: Self.day(100)) == .unasked)
        // Whoever only hands it on has not asked.
        #expect(KeyState.of(one, since: (nil, nil), now: Self.day(100)) == .unasked)
        let asked = (asked: Timestamp?.some(Self.day(1)), given: Timestamp?.none)
        #expect(KeyState.of(one, since: asked, now: Self.day(14)) == .waits(until: Self.day(15)))
        #expect(KeyState.of(one, since: asked, now: Self.day(15)) == .ready)
        #expect(KeyState.of(one, since: asked, now: Self.day(44)) == .ready)
        #expect(KeyState.of(one, since: asked, now: Self.day(45)) == .unasked)
        // Each time that it is fetched it stays for another month.
        #expect(KeyState.of(one, since: (Self.day(1), Self.day(44)), now: Self.day(70)) == .ready)
    }
}
