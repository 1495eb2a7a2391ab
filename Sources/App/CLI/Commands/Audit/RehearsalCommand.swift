import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud drill --recovery`: whether a new machine could start again from each destination.
struct RehearsalCommand: Command {
    var request = RehearsalRequest()
    /// nil leaves the paper unchecked.
    var words: RecoverCommand.Words?

    static let options = ["phrase", "words-file", "full", "light"]

    static func parse(_ arguments: inout Arguments) throws(UsageError) -> RehearsalCommand {
        try arguments.refuse(["files"], with: "--recovery")
        try arguments.refuseBoth("full", "light")
        try arguments.refuseBoth("phrase", "words-file")
        var command = RehearsalCommand()
        if arguments.flag("full") { command.request.form = .full }
        if arguments.flag("light") { command.request.form = .light }
        let file = arguments.value("words-file")
        if arguments.flag("phrase") || file != nil { command.words = RecoverCommand.Words(file: file) }
        command.request.destinations = try arguments.words("STORE")
        return command
    }

    func run(_ session: Session) async throws {
        if let words {
            let typed = try await BlockingPool(label: "quloud.words", width: 1).run {
                try WordsInput.read(words, session)
            }
            _ = try await session.perform(PhraseCheckRequest(typed))
            session.output.note("the recovery phrase is correct")
        }
        let reports = try await session.perform(request)
        for report in reports { try session.conclude(report, text: report.text, nil) }
        if let caveat = reports.caveat { session.output.note(caveat) }
        try session.conclude(reports.shortfall(areNamed: !request.destinations.isEmpty))
    }
}
