import QuloudCore
import QuloudMembership
import QuloudServices

extension HubStatus {
    package var text: String {
        ([verdict + "\n", table] + (findings.isEmpty ? [] : [findings.text])).joined(separator: "\n")
    }

    private var verdict: String {
        let shape = isCluster ? "a cluster of \(hosts.count) hosts" : "a single server"
        guard let isWorking else { return "the broker is \(shape), and has not been checked yet" }
        guard isWorking else { return "the broker is \(shape), and is not working" }
        return "the broker is \(shape)"
            + (replicas.map { ", with \(Wording.count($0, "replica")) of each stream" } ?? "")
    }

    package var table: String {
        var table = Table([("broker", .left), ("role", .left), ("address", .left), ("state", .left)])
        for (index, host) in hosts.enumerated() {
            table.add(
                [host.name, index == 0 ? "host" : "co-host", host.address, host.state.rawValue].map(SafeText.line))
        }
        for offer in offers { table.add([offer.name, "offered", offer.address, "-"].map(SafeText.line)) }
        return table.text
    }
}
