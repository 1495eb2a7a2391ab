import QuloudCore
import QuloudCrypto
import QuloudSharing
import Testing

@testable import QuloudRooms

/// Logs and a table as the first release with rooms wrote them. A new SEAL that cannot load them would strand every
/// stored table.
@Suite(.needsEngine) struct FixtureTests {
    private static let table = PlainTable([(0, Int(Int32.min)), (1, Int(UInt32.max)), (1, 5)])

    /// A frame of names and values: "MEMBER/LOG" for each entry, and "block" for the table's only one.
    private func written() async throws -> [UInt8] {
        var fields: [[UInt8]] = []
        try await Survey.with(.counted) { _, village in
            try await village.put(Self.table)
            _ = try await KeyKeeper(village[village.mia]).keys(.pin)
            let record = try await TableOwner(village[village.ada]).table(called: "costs").record
            let file = try #require(village.files.value[record.version])
            fields = [Array("block".utf8), Array(file[record.parts[1].offset...])]
            for member in [village.ada, village.ben, village.mia] {
                for (log, entries) in member.logs.value.sorted(by: { $0.key < $1.key }) {
                    for entry in entries { fields += [Array("\(member.name)/\(log)".utf8), entry] }
                }
            }
        }
        return EngineFrame.encode(fields)
    }

    @Test func releasedLogsAndTablesStillOpen() async throws {
        let fields = try EngineFrame.decode(await vector("logs-1.bin", make: written))
        try await Village.with { village in
            var codes: Set<UInt8> = []
            for place in stride(from: 2, to: fields.count, by: 2) {
                let path = String(decoding: fields[place], as: UTF8.self).split(separator: "/").map(String.init)
                let member = try #require(village.members.first { $0.name == path[0] })
                member.logs.change { $0[path[1], default: []].append(fields[place + 1]) }
                if RoomBook.isOfRoom(path[1]) { codes.insert(fields[place + 1][0]) }
            }
            #expect(codes == Set(0...9))
            let (ada, mia) = (village[village.ada], village[village.mia])

            let room = Survey(village: village, id: try #require(try await ada.book.all().first?.known?.id))
            #expect(try await room.result(village.mia) == Survey.counts)
            #expect(try await room.state(village.mia).ballot?.answers == Survey.yes)
            #expect(try await room.state(village.ben).decrypted?.closing == verified(room.records).closing)
            #expect(try await Profiles(mia).versions().map(\.attributes) == [[Attribute("heating", ["gas"])]])

            let pinKeys = try await KeyKeeper(mia).keys(.pin)
            let challenge = PINChallenge(seed: Bytes32())
            let reply = try await RealEngine.bfv.challenge(challenge, on: pinKeys.sample, under: pinKeys.key)
            let first = try await RealEngine.bfv.decrypt([reply], with: pinKeys)[0].slots[0]
            #expect(first == challenge.expected(for: PublishedKey.sampleSlots(for: pinKeys.key)[0])[0])

            let (keys, record) = (try await KeyKeeper(ada).keys(.table), try await TableOwner(ada).all()[0].record)
            village.files.change { $0[record.version] = keys.relinearisation.bytes + fields[1] }
            let total = try await village.query([1])
            #expect(total.count == 2 && total.sum == Int(UInt32.max) + 5 && total.budget >= 20)
        }
    }
}
