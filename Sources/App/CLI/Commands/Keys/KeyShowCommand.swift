import Glibc
import QuloudConfiguration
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
        try WordsTerminal.refuseJSON(for: "the recovery phrase", session)
        let configuration = try session.existingNode().configuration
        let words = try await QuloudNode.recoveryWords(configuration)
        let steps = session.recoveryInstructions(configuration, in: try session.existingFile())
        try await WordsTerminal.run {
            try Self.confirm { try Terminal.ask($0) }
            if let paper {
                try QuloudNode.writeSecret(try sheet(words, configuration, steps), to: session.absolute(paper))
                try Terminal.show("\(paper) contains your recovery phrase. Print it, then delete it.\n")
            }
            if paper == nil || showsCode {
                try Self.show(words, withCode: showsCode) { try Terminal.show($0) }
                try Terminal.show("\n" + steps.text)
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
        guard let html = sheet.html else { throw Failure(.failed, "cannot encode the recovery phrase as a QR code") }
        return html
    }

    /// Whose words they are, on paper.
    static func host(_ configuration: Configuration) -> String {
        let (label, name) = (configuration.node.label, configuration.node.shownName)
        return label.isEmpty ? name : "\(label) (\(name))"
    }

    static func confirm(_ ask: (String) throws -> String) throws {
        let answer = try ask(
            "Anyone who sees the recovery phrase can read all your backups. Make sure you are not being watched.\n"
                + "Type \"\(confirmation)\" to continue: ")
        guard answer.filter({ !$0.isWhitespace }) == confirmation else {
            throw Failure(
                .failed, "not confirmed; nothing was shown",
                hint: "run the command again, and type \"\(confirmation)\" at the prompt")
        }
    }

    static func show(_ words: [String], withCode: Bool = false, show: (String) throws -> Void) throws {
        let code = withCode ? QRCode(words.joined(separator: " "))?.terminalText ?? "" : ""
        try show(
            "\n\(RecoveryWordsText.grid(words))\n\(code)"
                + "Write the phrase on paper, in this order, then clear the screen.\n")
    }
}

/// Words go to the terminal and nowhere else.
enum WordsTerminal {
    static let pool = BlockingPool(label: "quloud.words", width: 1)

    static func refuseJSON(for secret: String, _ session: Session) throws(Failure) {
        guard session.options.json else { return }
        throw Failure(
            .usage, "\(secret) cannot be printed as JSON", hint: "run the command on a terminal, without --json")
    }

    static func run<Value: Sendable>(_ work: @escaping @Sendable () throws -> Value) async throws -> Value {
        do {
            return try await pool.run(work)
        } catch let error as TerminalError {
            throw Failure(
                .failed, "this command needs a terminal: \(error)",
                hint: "run it on a terminal, where secrets can be shown and typed safely, or see its --help")
        }
    }
}
