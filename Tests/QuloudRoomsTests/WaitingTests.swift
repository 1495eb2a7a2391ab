import QuloudCore
import QuloudServices
import QuloudTestKit
import Testing

@testable import QuloudRooms

@Suite struct WaitingTests {
    /// Such as "ben tally", after every node has restarted and looked.
    private func awaited(in village: Village) async throws -> [String] {
        var all: [String] = []
        for member in [village.ada, village.ben, village.mia, village.eve] {
            member.restart()
            try await RoomWatch().look(as: village[member])
            let rooms = member.memory.value.waitingRooms(for: member.id, at: village.time.now)
            all += rooms.map { "\(member.name) \($0.action.rawValue)" }
        }
        return all
    }

    @Test func eachStepWaitsForThoseWhoCanTakeIt() async throws {
        try await Survey.with(.draft) { room, village in
            #expect(try await awaited(in: village) == ["ben tally"])
            try await room.tally(village.ben)
            #expect(try await awaited(in: village) == [])
            try await room.tally(village.carl)
            try await room.join(village.mia)
            #expect(try await awaited(in: village) == ["ben join", "eve join"])
            try await room.join(village.noa)
            try await room.join(village.eve, heating: "wood")
            #expect(try await awaited(in: village) == ["ada open", "ben join"])
            try await room.organiser.open(room.id)
            #expect(try await awaited(in: village) == ["mia answer"])
            #expect(try await room.transcript.seats.values.allSatisfy { !$0.isMatched })
            try await room.answer(village.mia, Survey.yes)
            try await room.answer(village.noa, Survey.no)
            #expect(try await awaited(in: village) == ["ada close"])
            try await room.organiser.close(room.id)
            try await room.organiser.count(room.id)
            #expect(try await awaited(in: village) == [])
        }
    }

    @Test func aCancelledRoomWaitsForNobody() async throws {
        try await Survey.with(.draft) { room, village in
            #expect(try await awaited(in: village) == ["ben tally"])
            try await room.organiser.cancel(room.id)
            try await RoomWatch().look(as: village[village.ben])
            #expect(village.ben.memory.value.waitingRooms(for: village.ben.id, at: village.time.now) == [])
        }
    }
}
