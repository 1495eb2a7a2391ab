import QuloudCore

/// The report of an action, what its command prints, and what the command would end with a warning about.
private struct Outcome<Report: Encodable>: Encodable {
    let report: Report
    let text: String
    let problem: SetupReport.Problem?
}

extension HTTPResponse {
    static func outcome(_ report: some Encodable, _ text: String, _ shortfall: Failure? = nil) -> Self {
        .json(Outcome(report: report, text: text, problem: shortfall.map(SetupReport.Problem.init)))
    }
}
