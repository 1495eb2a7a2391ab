import QuloudCore
import QuloudServices

extension ImportReport {
    package var text: String {
        let there = known > 0 ? "; \(HumanText.count(known, "chunk was", "chunks were")) already stored" : ""
        let others =
            unwanted > 0 ? "; \(HumanText.count(unwanted, "chunk")) skipped: a node does not store its own data" : ""
        return "imported \(HumanText.count(chunks, "chunk")) (\(HumanText.bytes(Int(bytes)))) in "
            + HumanText.duration(Duration(reported: seconds)) + there + others
    }

    package var shortfall: Failure? {
        guard damaged > 0 else { return nil }
        return Failure(
            .partly, "\(HumanText.count(damaged, "chunk is", "chunks are")) damaged on the disk",
            hint: "leave the owner's node running: it will upload the damaged data over the network")
    }
}
