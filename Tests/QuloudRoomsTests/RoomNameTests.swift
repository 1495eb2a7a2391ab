import QuloudCore
import QuloudCrypto
import Testing

@testable import QuloudRooms

struct RoomNameTests {
    @Test func aRunningRoomHidesACountedOneOnlyFromStepsThatNeedIt() async throws {
        try await Survey.with(.counted) { room, village in
            let other = try await Organiser(village[village.eve]).create(Survey.plan, talliers: [village.ben.id])
            let finder = RoomFinder(village[village.ben])
            let found = try await finder.room(called: "heating", isNew: true)
            _ = try await Tallier(village[village.ben]).agree(to: found)
            #expect(found.known?.id == other)
            let failure = await #expect(throws: Failure.self) {
                try await finder.room(called: "heating", prefersRunning: false)
            }
            #expect(failure?.message.hasPrefix("several rooms are named heating") == true)
            #expect(try await finder.room(called: String(room.id.hex.prefix(12))).known?.id == room.id)
        }
    }
}
