import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud key sheet`: what a recovery needs to know, with room to write the phrase.
struct KeySheetCommand: Command {
    /// Where to write a page to be printed.
    var paper: RawText?

    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        guard let owner = try await session.perform(StatusRequest()).owner else {
            throw Failure(
                .notFound, "this node has no backups of its own, or cannot open them",
                hint: "run `quloud status` to see which")
        }
        let sheet = BlankSheet(
            owner, host: KeyShowCommand.host(configuration),
            instructions: session.recoveryInstructions(configuration, in: try session.existingFile()))
        let date = TimeText.current.date(TimeText.current.now)
        guard let paper else { return session.output.result(sheet, text: sheet.text(on: date)) }
        let page = paper.text.lowercased().hasSuffix(".txt") ? sheet.text(on: date) : sheet.html(on: date)
        try QuloudNode.writeDocument(page, to: session.absolute(paper))
        try session.conclude(sheet, text: "wrote \(paper); print it, and write the recovery phrase on it", nil)
    }
}
