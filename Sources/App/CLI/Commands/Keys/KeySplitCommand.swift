import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSystem

/// `quloud key split`: the recovery words in parts, for people who do not want one paper to be everything.
struct KeySplitCommand: Command {
    /// How many parts bring the words back, and how many there are.
    var needed: Int
    var total: Int
    /// Where to write pages to be printed.
    var paper: RawText?

    func run(_ session: Session) async throws {
        try WordsTerminal.refuseJSON(for: "recovery shares", session)
        let configuration = try session.existingNode().configuration
        let parts = try KeyParts.split(
            try await QuloudNode.recoveryWords(configuration), needed: needed, total: total)
        let steps = session.recoveryInstructions(configuration, in: try session.existingFile())
        try await WordsTerminal.run {
            try KeyShowCommand.confirm { try Terminal.ask($0) }
            guard let paper else {
                return try Self.show(parts, needed: needed, ask: { _ = try Terminal.ask($0) })
            }
            let sheets = KeyPartSheets(
                parts: parts, needed: needed, host: KeyShowCommand.host(configuration),
                date: TimeText.current.date(TimeText.current.now), instructions: steps)
            guard let html = sheets.html else {
                throw Failure(.failed, "cannot encode the recovery shares as QR codes")
            }
            try QuloudNode.writeSecret(html, to: session.absolute(paper))
            try Terminal.show(
                "\(paper) contains all the shares, one per page, so it is as secret as the recovery phrase. "
                    + "Print it, then delete it.\n")
        }
    }

    /// One after another, so that each can be shown to somebody else.
    static func show(_ parts: [[String]], needed: Int, ask: (String) throws -> Void) throws {
        for (index, words) in parts.enumerated() {
            let next = index + 1 < parts.count ? "for share \(index + 2)" : "to finish"
            let heading =
                "Recovery share \(index + 1) of \(parts.count). "
                + "`quloud key join` rebuilds the phrase from any \(needed) of them."
            let grid = RecoveryWordsText.grid(words)
            try ask("\(clearing)\(heading)\n\n\(grid)\nWrite it down, then press Enter \(next): ")
        }
        try ask(clearing + "All \(parts.count) shares have been shown. Press Enter: ")
    }

    /// The screen, and what was scrolled out of it.
    private static let clearing = "\u{1b}[2J\u{1b}[3J\u{1b}[H"
}
