import QuloudCore
import QuloudServices

extension RestorePreviewReport {
    package func text(_ time: TimeText) -> String {
        let summary =
            "would restore \(HumanText.count(files, "file")), \(HumanText.bytes(Int(bytes))), "
            + "from snapshot \(shortID(snapshot)) of \(time.date(takenAt)) into \(target)"
        guard existing > 0 else { return summary }
        let effect = overwrite ? "replaced" : "reported and skipped, unless you add --overwrite"
        let count = HumanText.count(existing, "file exists", "files exist")
        return "\(summary)\n\(count) there already; any that differ would be \(effect)"
    }
}
