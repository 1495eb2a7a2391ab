import QuloudCore
import QuloudServices

/// How `quloud find` shows what it found: one row for each version.
package struct FoundTable: Sendable {
    package static let layout = TableLayout([
        ("modified", .left), ("size", .right), ("snapshots", .right), ("first", .left), ("last", .left),
        ("path", .left),
    ])

    private let time: TimeText

    package init(time: TimeText) { self.time = time }

    package func row(_ entry: EntryReport) -> [String] {
        [
            time.date(entry.modified), entry.hasContent ? HumanText.bytes(Int(entry.size)) : "",
            HumanText.number(entry.snapshots ?? 0), shortID(entry.firstSnapshot ?? ""),
            shortID(entry.lastSnapshot ?? ""), entry.path.text + (entry.kind == .directory ? "/" : ""),
        ]
    }
}

extension EntryReport {
    var hasContent: Bool { kind == .file || kind == .hardLink }

    /// "M /srv/photos/one.jpg"
    package var changeText: String {
        let sign =
            switch change {
            case .added: "+"
            case .removed: "-"
            case .content: "M"
            case .attributes: "T"
            case nil: " "
            }
        return "\(sign) \(path.text)\(kind == .directory ? "/" : "")" + (isLeftOut == true ? "  (not backed up)" : "")
    }
}

extension CompareReport {
    package var text: String {
        let parts = [
            (added, "added"), (removed - (leftOut ?? 0), "removed"), (leftOut ?? 0, "excluded or unreadable"),
            (changed, "changed"), (touched, "with only metadata changed"),
        ]
        let named = parts.filter { $0.0 > 0 }.map { "\(HumanText.number($0.0)) \($0.1)" }
        return named.isEmpty ? "nothing changed" : named.joined(separator: ", ")
    }
}
