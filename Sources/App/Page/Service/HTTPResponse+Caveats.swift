import QuloudCore
import QuloudServices

extension HTTPResponse {
    /// Proxies refuse long headers.
    private static let warningsMax = 1500

    /// Adds the header `Quloud-Warnings`: the warnings that fit, each percent-encoded, separated by commas.
    func warning(of caveats: [SnapshotCaveats]) -> HTTPResponse {
        var response = self
        var fitting: [String] = []
        for line in caveats.lines {
            let text = PercentText.text(line.plain(sizeMax: Self.warningsMax / 3).utf8)
            guard fitting.reduce(text.utf8.count, { $0 + $1.utf8.count + 2 }) <= Self.warningsMax else { break }
            fitting.append(text)
        }
        if !fitting.isEmpty { response.headers["Quloud-Warnings"] = fitting.joined(separator: ", ") }
        return response
    }
}
