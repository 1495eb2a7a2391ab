import QuloudServices

extension WorkReport {
    /// "backup of documents: 1.20 GiB of 4.00 GiB (30.0 %), 85.1 MiB/s, 33 s left"
    package var line: String {
        let name = kind == .healing ? "repair" : kind.rawValue
        let title = set.isEmpty ? name : "\(name) of \(SafeText.line(set))"
        return "\(title): \(state)"
    }

    var state: String { waitsFor.map { "waiting for \($0) to finish" } ?? ProgressText(self).line }
}
