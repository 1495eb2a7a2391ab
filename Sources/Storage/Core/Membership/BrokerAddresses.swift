/// The addresses of a broker, each `host:port`, and their layout in a roster.
///
/// A roster has one plain list. Earlier versions write `[main]`, or `[announced, main]` for a move, and dial whatever
/// they find. Further addresses therefore follow a repetition of `main`, which tells them from a move.
package struct BrokerAddresses: Sendable, Equatable {
    /// The target of `quloud hub move`, whether or not the broker has moved yet.
    package let announced: String?
    package let main: String
    /// Further addresses of the same machine, then those of its co-hosts.
    package let others: [String]

    /// Drops repeated addresses, and the last ones if a roster cannot hold them all. Each co-host keeps its one.
    package init(announced: String? = nil, main: String, others: [String] = [], coHosts: [String] = []) {
        (self.announced, self.main) = (announced, main)
        var known: Set<String> = [main, announced ?? main]
        let coHosts = coHosts.filter { known.insert($0).inserted }.prefix(ClusterPlan.coHostsMax)
        let room = Roster.addressesMax - 3 - coHosts.count
        self.others = Array(others.filter { known.insert($0).inserted }.prefix(room) + coHosts)
    }

    /// Reads `Roster.addresses`; nil if there are none.
    package init?(listed: [String]) {
        guard let first = listed.first else { return nil }
        if listed.count == 2 || listed.count > 2 && listed[1] == listed[2] {
            self.init(announced: first, main: listed[1], others: listed)
        } else {
            self.init(main: first, others: listed)
        }
    }

    /// For `Roster.addresses`.
    package var listed: [String] {
        let head = announced.map { [$0, main] } ?? [main]
        return others.isEmpty ? head : head + [main] + others
    }
}
