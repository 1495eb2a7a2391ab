import QuloudCore
import QuloudHolder
import QuloudRuntime
import QuloudTestKit
import Testing

@Suite struct StateFileTests {
    private let store = InMemoryStateStore()
    private let member = NodeID.numbered(1)

    private func grants() -> [NodeID: Grant]? { Grants(in: StateDirectory(store)).known }

    @Test func damageIsReportedUntilTheFileIsWholeAgain() throws {
        let directory = StateDirectory(store)
        let file = StateFile<[Int]>(json: "numbers.json", in: directory, remedy: "delete it")
        try store.write(Array("[1,".utf8), as: "numbers.json")
        #expect(throws: Failure(.failed, "/data/numbers.json is damaged", hint: "delete it")) { try file.read() }
        #expect(directory.damagedFiles().map(\.name) == ["numbers.json"])
        try store.write(Array("[1]".utf8), as: "numbers.json")
        #expect(directory.damagedFiles().isEmpty)
        #expect(try file.read() == [1])
    }

    @Test func noFlippedBitOrLostEndOfTheQuotasIsAccepted() throws {
        try Grants(in: StateDirectory(store)).set(Grant(bytes: 1000), for: member)
        let whole = try #require(store.read("grants", sizeMax: .max))
        var variants: [[UInt8]?] = [nil] + whole.indices.map { Array(whole.prefix($0)) }
        for bit in 0..<whole.count * 8 {
            var flipped = whole
            flipped[bit / 8] ^= 1 << UInt8(bit % 8)
            variants.append(flipped)
        }
        for variant in variants {
            try store.write(variant, as: "grants")
            #expect(grants() == nil)
        }
    }

    @Test func quotasOfEarlierReleasesAreReadAndThenGuarded() throws {
        try store.write(Array("\(member) 1000\n".utf8), as: "grants")
        #expect(grants() == [member: Grant(bytes: 1000)])
        try store.write(Array("\(member) 9000\n".utf8), as: "grants")
        #expect(grants() == nil)
    }

    @Test(arguments: 0...3) func aPowerCutLeavesTheOldQuotaOrTheNew(writes: Int) throws {
        let file = Grants(in: StateDirectory(store))
        try file.set(Grant(bytes: 1), for: member)
        store.fail(after: writes)
        try? file.set(Grant(bytes: 2), for: member)
        #expect(grants()?[member]?.bytes == (writes < 2 ? 1 : 2))
    }
}
