import QuloudCore
import QuloudServices

extension [NotifyTestReport] {
    package var text: String {
        map { report in
            guard let problem = report.problem else {
                return "\(SafeText.line(report.name)): test message delivered\n"
            }
            let hint = report.hint.map { "hint: \(SafeText.line($0))\n" } ?? ""
            return "\(SafeText.line(report.name)): \(SafeText.line(problem))\n\(hint)"
        }.joined()
    }

    /// The exit status of a command that has told them already.
    package var shortfall: Failure? { contains { $0.problem != nil } ? Failure(.failed, []) : nil }
}
