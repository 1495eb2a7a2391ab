import QuloudConfiguration
import Testing

@Suite struct ReplicaDefaultTests {
    @Test func besideAStoreTheDefaultFollowsTheMembers() {
        var configuration = Configuration()
        func factors() -> [Int] { (0...4).map(configuration.replicas(withMembers:)) }
        #expect(factors() == [3, 3, 3, 3, 3])
        var store = Configuration.Store()
        store.id = String(repeating: "ab", count: 32)
        configuration.stores = [store]
        #expect(factors() == [3, 1, 2, 3, 3])
        configuration.stores[0].counts = true
        #expect(factors() == [3, 2, 3, 3, 3])
        configuration.owner.quorum = 4
        #expect(factors() == [4, 4, 4, 4, 4])
    }
}
