import QuloudCore
import Testing

@testable import QuloudRooms

@Suite struct ReceiptTests {
    @Test func aBallotWithAReceiptSurvivesTheLossOfTheHost() async throws {
        try await Survey.with(.open) { room, village in
            try await room.answer(village.mia, Survey.yes)
            try await room.answer(village.noa, Survey.no)
            village.ada.isDown.value = true
            village.laptop.logs.value = village.ada.uploaded.value
            let recovered = Organiser(village[village.laptop])
            try await recovered.close(room.id)
            try await recovered.count(room.id)
            #expect(try await room.result(village.noa) == Survey.counts)
        }
    }

    @Test func aHostThatMovesAfterTheCountIsFound() async throws {
        try await Survey.with(.counted) { room, village in
            _ = try await room.result(village.noa)
            village.ada.isDown.value = true
            village.laptop.logs.value = village.ada.uploaded.value
            #expect(try await room.result(village.noa) == Survey.counts)
        }
    }

    @Test func thereIsNoReceiptWhileTheHostsHoldersAreAway() async throws {
        try await Survey.with(.open) { room, village in
            village.areHoldersAway.value = true
            #expect(try await refusal { try await room.answer(village.mia, Survey.yes) } == .hostAway)
            #expect(try await room.state(village.mia).receipt == nil)
            village.areHoldersAway.value = false
            try await room.answer(village.mia, Survey.yes)
            #expect(try await room.state(village.mia).receipt != nil)
        }
    }
}
