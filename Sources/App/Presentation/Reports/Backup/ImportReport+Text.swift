import QuloudCore
import QuloudServices

extension ImportReport {
    package var text: String {
        let there = known > 0 ? "; \(HumanText.count(known, "chunk was", "chunks were")) here already" : ""
        let others =
            unwanted > 0 ? "; \(HumanText.count(unwanted, "chunk")) left, since this machine must not keep them" : ""
        return "took \(HumanText.count(chunks, "chunk")), \(HumanText.bytes(Int(bytes))), in "
            + HumanText.duration(Duration(reported: seconds)) + there + others
    }

    package var shortfall: Failure? {
        guard damaged > 0 else { return nil }
        return Failure(
            .partly, "\(HumanText.count(damaged, "chunk is", "chunks are")) damaged on the disk",
            hint: "their owners place them anew over the line")
    }
}
