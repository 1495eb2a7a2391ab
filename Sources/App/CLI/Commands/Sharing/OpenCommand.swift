import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSharing
import QuloudSystem

/// `quloud open`: what somebody else shares, into a folder.
struct OpenCommand: Command {
    /// Twelve words, or a file; none to ask.
    var code: [RawText] = []
    var to: RawText
    var overwrite = false

    static let definition = CommandDefinition(
        name: "open", summary: "read what somebody shares with you",
        options: [Option("to", value: "DIR", isRaw: true), Option("overwrite")],
        help: """
            Usage: quloud open [FILE] --to DIR [--overwrite]
                   quloud open WORD... --to DIR

            Brings files that somebody shared into DIR: from the 12 words that "quloud share" showed
            there, or from a line that was made for your card. Without FILE and words it asks for the
            words: others on this machine can see what is on a command line. After an interruption the
            same command goes on.

            Options:
              --to DIR            the folder for the files; made if it is not there
              --overwrite         replace files that are there and differ (default: refuse)

            Examples:
              quloud open --to ~/from-ada
              quloud open ada.share --to ~/from-ada
            """
    ) { arguments throws(UsageError) in
        OpenCommand(
            code: try arguments.paths("FILE"), to: try arguments.required("to", called: "DIR"),
            overwrite: arguments.flag("overwrite"))
    }

    func run(_ session: Session) async throws {
        let request = OpenShareRequest(
            code: try await text(session), target: session.absolute(to), overwrite: overwrite)
        let report = try await session.performWithRightsOfRoot(request)
        try session.conclude(report, text: report.openedText(.current), report.shortfall)
    }

    private func text(_ session: Session) async throws -> String {
        switch code.count {
        case 0:
            try await WordsTerminal.pool.run {
                try WordsTerminal.explaining {
                    try WordsInput.asking(for: "the 12 words", count: TypedWords.shareCount) { try Terminal.ask($0) }
                        .joined(separator: " ")
                }
            }
        case 1:
            TypedWords.shareCode(in: try session.text(in: code[0]))
        default: TypedWords.shareCode(in: code.map(\.text).joined(separator: " "))
        }
    }
}

/// `quloud contact`: this owner's card.
struct ContactCommand: Command {
    var owner: String?

    static let definition = CommandDefinition(
        name: "contact", summary: "print the line with which others can share something with you",
        options: [Option("name", value: "NAME")],
        help: """
            Usage: quloud contact [--name NAME]

            Prints one line with public keys: give it to whoever wants to share files with you and nobody
            else. It is no secret. Somebody could put another line in its place on the way: so compare the
            six words below it by phone.

            Options:
              --name NAME         what the card calls you (default: the name of this machine)

            Examples:
              quloud contact --name Mia > mia.card
            """
    ) { arguments throws(UsageError) in ContactCommand(owner: arguments.value("name")) }

    func run(_ session: Session) async throws {
        let report = try await session.perform(ContactRequest(owner: owner))
        guard !session.options.json else { return session.output.result(report, text: "") }
        // Only the line goes into a file.
        session.output.text(report.card + "\n")
        session.output.note("compare by phone: \(report.words.joined(separator: " "))")
    }
}
