import QuloudServices

extension DrainReport {
    package func text(_ time: TimeText) -> String {
        let chunks = HumanText.count(needed, "chunk")
        if removed > 0 {
            return "deleted \(HumanText.count(removed, "chunk")) of others; this node takes no more. "
                + "quloud node drain --cancel lets it keep chunks again"
        }
        guard let leavesAt else { return "this node stays, and takes chunks again" }
        guard needed > 0 else { return "this node keeps nothing that owners need: it can go" }
        return "owners are told to move \(chunks) away by \(time.date(leavesAt)). Leave the node running; "
            + "quloud holdings tells how far it is"
    }
}
