import Glibc
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSystem

/// `quloud key show`: the recovery words once more, for whoever sits at a terminal.
struct KeyShowCommand: Command {
    var showsCode = false
    /// Where to write a page to be printed.
    var paper: RawText?

    /// What has to be typed.
    static let confirmation = "show"
}

extension KeyShowCommand {
    func run(_ session: Session) async throws {
        guard !session.options.json else {
            throw Failure(.usage, "the recovery words are not given as JSON", hint: "leave out --json, on a terminal")
        }
        let configuration = try session.existingNode().configuration
        let words = try await QuloudNode.recoveryWords(configuration)
        let steps = session.recoveryInstructions(configuration, in: try session.existingFile())
        try await WordsTerminal.pool.run {
            try WordsTerminal.explaining {
                try Self.confirm { try Terminal.ask($0) }
                if let paper {
                    try QuloudNode.writeSecret(try sheet(words, configuration, steps), to: session.absolute(paper))
                    try Terminal.show("\(paper) is as secret as the words: print it, then delete it.\n")
                }
                if paper == nil || showsCode {
                    try Self.show(words, withCode: showsCode) { try Terminal.show($0) }
                    try Terminal.show("\n" + steps.text)
                }
            }
        }
    }

    private func sheet(_ words: [String], _ configuration: Configuration, _ steps: RecoveryInstructions) throws
        -> String
    {
        let sheet = RecoverySheet(
            words: words, instructions: steps, host: Self.host(configuration),
            date: TimeText.current.date(TimeText.current.now))
        if paper?.text.lowercased().hasSuffix(".txt") == true { return sheet.text }
        guard let html = sheet.html else { throw Failure(.failed, "the words cannot be shown as a code") }
        return html
    }

    /// Whose words they are, on paper.
    static func host(_ configuration: Configuration) -> String {
        let label = configuration.node.label
        return label.isEmpty ? QuloudNode.hostName : "\(label) (\(QuloudNode.hostName))"
    }

    static func confirm(_ ask: (String) throws -> String) throws {
        let answer = try ask(
            "Whoever sees the 24 words can read everything that this owner backs up. Look around you.\n"
                + "Type \"\(confirmation)\" to see them: ")
        guard answer.filter({ !$0.isWhitespace }) == confirmation else {
            throw Failure(.failed, "not confirmed: nothing was shown", hint: "type \(confirmation) when it asks")
        }
    }

    static func show(_ words: [String], withCode: Bool = false, show: (String) throws -> Void) throws {
        let code = withCode ? QRCode(words.joined(separator: " "))?.terminalText ?? "" : ""
        try show(
            "\n\(RecoveryWordsText.grid(words))\n\(code)"
                + "Write them down on paper, in this order, then clear the screen.\n")
    }
}

/// Words go to the terminal and nowhere else.
enum WordsTerminal {
    static let pool = BlockingPool(label: "quloud.words", width: 1)

    static func explaining<Value>(_ work: () throws -> Value) throws -> Value {
        do {
            return try work()
        } catch let error as TerminalError {
            throw Failure(
                .failed, "this command needs a terminal: \(error)",
                hint: "secret words are shown and typed on a terminal only; run the command there, or see its --help")
        }
    }
}
