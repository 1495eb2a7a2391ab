import QuloudCore
import Testing

@Suite struct BrokerAddressesTests {
    @Test func everyLayoutReadsBack() {
        let targets: [String?] = [nil, "new:1", "main:1", "lan:1"]
        let lists: [[String]] = [[], ["lan:1"], ["main:1", "lan:1", "lan:1", "six:1"], (1...20).map { "many:\($0)" }]
        for announced in targets {
            for others in lists {
                let addresses = BrokerAddresses(announced: announced, main: "main:1", others: others)
                #expect(addresses.listed.count <= Roster.addressesMax)
                #expect(addresses.listed.first == (announced ?? "main:1"))
                #expect(BrokerAddresses(listed: addresses.listed) == addresses)
            }
        }
    }

    @Test func theListsOfEarlierVersionsKeepTheirMeaning() {
        #expect(BrokerAddresses(listed: []) == nil)
        #expect(BrokerAddresses(listed: ["a:1"]) == BrokerAddresses(main: "a:1"))
        #expect(BrokerAddresses(listed: ["b:1", "a:1"]) == BrokerAddresses(announced: "b:1", main: "a:1"))
    }
}
