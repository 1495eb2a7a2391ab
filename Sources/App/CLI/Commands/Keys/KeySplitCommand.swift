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
        guard !session.options.json else {
            throw Failure(.usage, "parts of the words are not given as JSON", hint: "leave out --json, on a terminal")
        }
        let configuration = try session.existingNode().configuration
        let parts = try KeyParts.split(
            try await QuloudNode.recoveryWords(configuration), needed: needed, total: total)
        let steps = session.recoveryInstructions(configuration, in: try session.existingFile())
        try await WordsTerminal.pool.run {
            try WordsTerminal.explaining {
                try KeyShowCommand.confirm { try Terminal.ask($0) }
                guard let paper else {
                    return try Self.show(parts, needed: needed, ask: { _ = try Terminal.ask($0) })
                }
                let sheets = KeyPartSheets(
                    parts: parts, needed: needed, host: KeyShowCommand.host(configuration),
                    date: TimeText.current.date(TimeText.current.now), instructions: steps)
                guard let html = sheets.html else { throw Failure(.failed, "the words cannot be shown as codes") }
                try QuloudNode.writeSecret(html, to: session.absolute(paper))
                try Terminal.show(
                    "\(paper) has a page for each part, and is as secret as all of them: print it, then delete it.\n")
            }
        }
    }

    /// One after another, so that each can be shown to somebody else.
    static func show(_ parts: [[String]], needed: Int, ask: (String) throws -> Void) throws {
        for (index, words) in parts.enumerated() {
            let next = index + 1 < parts.count ? "for part \(index + 2)" : "to end"
            try ask(
                clearing + "Part \(index + 1) of \(parts.count). Any \(needed) of them bring the recovery words back; "
                    + "\"quloud key join\" asks for them.\n\n\(RecoveryWordsText.grid(words))\n"
                    + "Write it down, then press Enter \(next): ")
        }
        try ask(clearing + "All \(parts.count) parts were shown. Press Enter: ")
    }

    /// The screen, and what was scrolled out of it.
    private static let clearing = "\u{1b}[2J\u{1b}[3J\u{1b}[H"
}
