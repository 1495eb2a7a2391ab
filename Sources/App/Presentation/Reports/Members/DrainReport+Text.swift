import QuloudServices

extension DrainReport {
    package func text(_ time: TimeText) -> String {
        let chunks = HumanText.count(needed, "chunk")
        if removed > 0 {
            return "deleted \(HumanText.count(removed, "chunk")) stored for members; this node accepts no new chunks. "
                + "Run `quloud node drain --cancel` to accept them again"
        }
        guard let leavesAt else { return "this node is not draining and accepts chunks again" }
        guard needed > 0 else { return "this node stores nothing that members still need; it can be retired" }
        return "members are asked to move \(chunks) elsewhere by \(time.date(leavesAt)). Leave the node running; "
            + "`quloud holdings` shows the progress"
    }
}
