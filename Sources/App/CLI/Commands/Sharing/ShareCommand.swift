import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSharing

/// `quloud share`: lets somebody read a part of a snapshot.
struct ShareCommand: Command {
    var snapshot: SnapshotSelector
    var paths: [RawText] = []
    var recipient = ""
    /// A file with the card of the one person who is to read it.
    var card: RawText?
    /// Where to write a page to be printed.
    var paper: RawText?
    var reseals = false

    static let definition = CommandDefinition(
        name: "share", summary: "let somebody read a part of a snapshot, or end that",
        options: [
            Option("for", value: "NAME"), Option("to", value: "CARD", isRaw: true),
            Option("paper", value: "FILE", isRaw: true), Option("reseal"),
        ],
        help: """
            Usage: quloud share SNAPSHOT [PATH...] [options]
                   quloud share end ID

            Shows 12 words. Whoever has them can read these files with "quloud open" on any node of
            your friends, and nothing else of yours. Names of folders above them stay hidden. SNAPSHOT
            is an id from "quloud snapshots", or "latest".

            "share end" takes a share back: "quloud shares" lists them. Holders then give nobody what
            was sealed for it. Files of which no copy was made can still be fetched by whoever opened
            the share before, until you run "quloud key rotate --reseal" and "quloud prune".

            Options:
              --for NAME          whom it is for, to find it in the list
              --to CARD           make it for one person: CARD is a file with the line that
                                  "quloud contact" prints there. The result is a line that is useless
                                  to everybody else
              --paper FILE        write a page to print, with the words and a code to scan
              --reseal            make a copy of the files for this share. It takes room at your
                                  friends; ended, nobody can read any of it

            Examples:
              quloud share latest ~/Photos/2026 --for Mia --paper mia.html
              quloud share latest ~/contracts --to notary.card --reseal
              quloud share end 4f3a
            """
    ) { arguments throws(UsageError) in
        let first = try arguments.next("SNAPSHOT")
        if first == "end" {
            guard !["for", "to", "paper", "reseal"].contains(where: { arguments.flag($0) }) else {
                throw UsageError("share end takes no options", hint: "quloud share end ID")
            }
            return EndShareCommand(share: try arguments.next("ID"))
        }
        if arguments.flag("to"), arguments.flag("paper") {
            throw UsageError(
                "--paper shows words for whoever has the page, and --to makes a line for one person",
                hint: "drop one of them")
        }
        return ShareCommand(
            snapshot: SnapshotSelector(first), paths: try arguments.paths("PATH"),
            recipient: arguments.value("for") ?? "", card: arguments.values("to").first,
            paper: arguments.values("paper").first, reseals: arguments.flag("reseal"))
    }

    func run(_ session: Session) async throws {
        var request = ShareRequest(snapshot: snapshot.text, paths: paths, directory: session.workingDirectory)
        (request.recipient, request.reseals) = (recipient, reseals)
        request.card = try card.map { try session.text(in: $0) }
        // What nobody could read would be shared all the same.
        if let paper { try QuloudNode.checkPlace(forSecret: session.absolute(paper)) }
        let report = try await session.perform(request)
        if let paper, let words = report.words {
            try QuloudNode.writeSecret(try sheet(words, report.share, session), to: session.absolute(paper))
            session.output.note("\(paper) opens the share: print it, then delete it")
        }
        session.output.result(report, text: report.text)
    }

    private func sheet(_ words: [String], _ share: ShareReport, _ session: Session) throws -> String {
        let sheet = ShareSheet(
            words: words, what: HumanText.count(Int(clamping: share.files), "file"),
            host: KeyShowCommand.host(try session.existingNode().configuration),
            date: TimeText.current.date(TimeText.current.now))
        guard let html = sheet.html else { throw Failure(.failed, "the words cannot be shown as a code") }
        return html
    }
}

/// `quloud share end`.
struct EndShareCommand: Command {
    var share: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(EndShareRequest(share: share))
        session.output.result(report, text: report.text)
    }
}

/// `quloud shares`: what others may read.
struct SharesCommand: Command {
    static let definition = CommandDefinition(
        name: "shares", summary: "list what others may read", options: [],
        help: """
            Usage: quloud shares

            Lists what was shared and not ended, the oldest first. "a copy" was made for the share and goes
            with it; "keys" open chunks that your backups need, too.

            Examples:
              quloud shares
              quloud shares --json
            """
    ) { _ throws(UsageError) in SharesCommand() }

    func run(_ session: Session) async throws {
        let shares = try await session.perform(SharesRequest())
        guard !shares.isEmpty || session.options.json else { return session.output.note("nothing is shared") }
        session.output.list(shares, text: shares.text(.current))
    }
}
