import QuloudCore
import QuloudServices

/// An entry, and its path in the form that requests take.
struct EncodedEntry: Encodable {
    let report: EntryReport

    init(_ report: EntryReport) { self.report = report }

    private enum CodingKeys: CodingKey { case encodedPath }

    func encode(to encoder: any Encoder) throws {
        try report.encode(to: encoder)
        var container = encoder.container(keyedBy: CodingKeys.self)
        try container.encode(report.path.encoded, forKey: .encodedPath)
    }
}

extension RawText {
    /// As a path stands in a request.
    var encoded: String { PercentText.text(bytes).replacing("%2F", with: "/") }
}
