import QuloudCore
import QuloudServices

extension [Finding] {
    /// A line for each, and what to do about it below.
    package var text: String {
        let width = map(\.subject.count).max() ?? 0
        return map { finding in
            let subject = finding.subject + String(repeating: " ", count: width - finding.subject.count)
            let line = "\(finding.severity.word)  \(SafeText.line(subject))  \(SafeText.line(finding.text))\n"
            return finding.hint.isEmpty ? line : line + "           hint: \(SafeText.line(finding.hint))\n"
        }.joined()
    }
}

extension Finding.Severity {
    /// As wide as the widest.
    fileprivate var word: String {
        switch self {
        case .good: "ok       "
        case .note: "note     "
        case .attention: "attention"
        case .loss: "loss     "
        }
    }
}
