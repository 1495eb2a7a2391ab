import QuloudConfiguration
import QuloudCore
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// What the `sets` commands ask of the node, besides its configuration.
extension Session {
    /// Shows how much would go where, for a dry run or a new choice of destinations.
    /// - Returns: whether to go on and save the change.
    func forecast(
        ofSet name: String, isDry: Bool, after change: (inout ConfigurationEdit) throws -> Void
    ) async throws -> Bool {
        let old = try existingNode().configuration.sets.first { $0.name == name }
        var edit = try ConfigurationEdit(try existingFile())
        try change(&edit)
        let set = try edit.set(formerlyNamed: name, paths)
        guard isDry || set.reach != old?.reach ?? .everywhere else { return true }
        let request = SetForecastRequest(
            set, formerName: name, within: .seconds(isDry ? 3600 : 15),
            now: Timestamp(milliseconds: TimeText.current.now))
        let report: SetForecastReport
        do { report = try await perform(request) } catch let failure as Failure where failure.kind != .interrupted {
            // The folders may be readable only later, and the change is valid without them.
            guard !isDry else { throw failure }
            output.warning("cannot tell whether it fits: \(failure.message)")
            return true
        }
        if isDry {
            output.result(report, text: "\(report.text)nothing was changed")
        } else {
            output.note(String(report.text.dropLast()))
        }
        for warning in report.warnings { output.warning(warning) }
        guard !isDry, !report.warnings.isEmpty, Terminal.isInput, StandardStream.output.isTerminal, !options.json else {
            return !isDry
        }
        guard try Terminal.ask("Save it anyway? [y/N] ").lowercased().hasPrefix("y") else {
            throw Failure(.usage, "nothing was changed", hint: "choose other destinations with --to, or make room")
        }
        return true
    }

    /// The newest copy of each set at each destination, as a table; none if the node cannot tell.
    func copiesOfSets() async -> [String] {
        guard !options.json, let copies = try? await perform(StatusRequest()).owner?.copies else { return [] }
        return [copies.text(.current)]
    }
}
