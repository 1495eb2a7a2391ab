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
        name: "open", summary: "download files that were shared with you",
        options: [Option("to", value: "DIR", isRaw: true, alias: "target"), Option("overwrite")],
        help: """
            Usage: quloud open [FILE] --to DIR [--overwrite]
                   quloud open WORD... --to DIR

            Downloads shared files into DIR. Give either the 12-word share code that the sender got from
            `quloud share`, or a FILE that contains the code or a share line encrypted to your contact card.
            With neither, the command prompts for the code, which is safer: other users of this machine can see
            command lines. If the download is interrupted, rerun the command to resume it.

            Options:
              --to DIR            folder to download into; created if it does not exist (alias: --target)
              --overwrite         replace existing files that differ (default: refuse)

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
            try await WordsTerminal.run {
                try WordsInput.asking(for: "share code", count: TypedWords.shareCount) { try Terminal.ask($0) }
                    .joined(separator: " ")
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
        name: "contact", summary: "print your contact card, for receiving shared files",
        options: [Option("name", value: "NAME")],
        help: """
            Usage: quloud contact [--name NAME]

            Prints your contact card: one line of public keys that lets another person share files with you
            alone. The card is not secret, but an attacker could replace it in transit, so compare the six
            verification words below it with that person by phone.

            Options:
              --name NAME         your name on the card (default: this machine's name)

            Examples:
              quloud contact --name Mia > mia.card
            """
    ) { arguments throws(UsageError) in ContactCommand(owner: arguments.value("name")) }

    func run(_ session: Session) async throws {
        let report = try await session.perform(ContactRequest(owner: owner))
        guard !session.options.json else { return session.output.result(report, text: "") }
        // Only the line goes into a file.
        session.output.text(report.card + "\n")
        session.output.note("compare these verification words by phone: \(report.words.joined(separator: " "))")
    }
}
