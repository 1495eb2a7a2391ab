import QuloudCore
import QuloudServices

extension RestorePreviewReport {
    package func text(_ time: TimeText) -> String {
        let source =
            parts.map { HumanText.count($0.count, "snapshot") }
            ?? "snapshot \(shortID(snapshot)) of \(time.date(takenAt))"
        let each = (parts ?? []).map { part in
            "\n  \(SafeText.line(part.name)): \(HumanText.count(part.files, "file")), \(HumanText.bytes(Int(part.bytes))), "
                + "from snapshot \(shortID(part.snapshot)) of \(time.date(part.takenAt))"
        }
        let summary =
            "would restore \(HumanText.count(files, "file")), \(HumanText.bytes(Int(bytes))), "
            + "from \(source) into \(target)\(each.joined())"
        guard existing > 0 else { return summary }
        let effect = overwrite ? "replaced" : "reported and skipped, unless you add --overwrite"
        let count = HumanText.count(existing, "file exists", "files exist")
        return "\(summary)\n\(count) there already; any that differ would be \(effect)"
    }
}
