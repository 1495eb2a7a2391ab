import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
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
        name: "share", summary: "share files from a snapshot, or end a share",
        options: [
            Option("for", value: "NAME", alias: "label"), Option("to", value: "CARD", isRaw: true, alias: "card"),
            Option("paper", value: "FILE", isRaw: true), Option("reseal"),
        ],
        help: """
            Usage: quloud share SNAPSHOT [PATH...] [options]
                   quloud share end ID

            Prints a 12-word share code. Anyone who has it can download these files, and nothing else of yours,
            with `quloud open` on any node in your network. The names of parent folders stay hidden. SNAPSHOT is
            an id from `quloud snapshots`, or "latest" for the newest snapshot that contains every PATH. Only
            files that have been backed up can be shared.

            `quloud share end` revokes a share; `quloud shares` lists the ids. Holders then stop serving the
            data that was encrypted for it. Unless the share was made with --reseal, a recipient who has already
            opened it can still fetch its larger files, until you run `quloud key rotate VAULT --reseal` and
            `quloud prune`.

            Options:
              --for NAME          label the share with the recipient's name (alias: --label)
              --to CARD           encrypt the share to one person (alias: --card).
                                  CARD is a file with that person's contact
                                  card, from `quloud contact`. Instead of a code, prints a line that only that
                                  person can use
              --paper FILE        write a printable page with the share code and a QR code
              --reseal            store a separate copy of the files for this share. This takes extra space on
                                  your holders, but none of it can be fetched once the share ends

            Examples:
              quloud backup ~/Photos ~/contracts
              quloud share latest ~/Photos --for Mia --paper mia.html
              quloud share latest ~/contracts --to notary.card --reseal
              quloud share end 4f3a
            """
    ) { arguments throws(UsageError) in
        let first = try arguments.next("SNAPSHOT")
        if first == "end" {
            guard !["for", "to", "paper", "reseal"].contains(where: { arguments.flag($0) }) else {
                throw UsageError("`quloud share end` takes no options", hint: "quloud share end ID")
            }
            return OperationCommand(EndShareRequest(share: try arguments.next("ID")), result: { $0.text })
        }
        if arguments.flag("to"), arguments.flag("paper") {
            throw UsageError(
                "--paper and --to cannot be combined: a share for one person has no share code to print",
                hint: "use only one of them")
        }
        return ShareCommand(
            snapshot: SnapshotSelector(first), paths: try arguments.paths("PATH"),
            recipient: arguments.value("for") ?? "", card: arguments.values("to").first,
            paper: arguments.values("paper").first, reseals: arguments.flag("reseal"))
    }

    func run(_ session: Session) async throws {
        var request = ShareRequest(
            snapshot: snapshot.text, paths: paths.map(session.expanded), directory: session.workingDirectory)
        (request.recipient, request.reseals) = (recipient, reseals)
        request.card = try card.map { try session.text(in: $0) }
        // What nobody could read would be shared all the same.
        if let paper { try QuloudNode.checkPlace(forSecret: session.absolute(paper)) }
        let report = try await session.perform(request)
        if let paper, let words = report.words {
            try QuloudNode.writeSecret(try sheet(words, report.share, session), to: session.absolute(paper))
            session.output.note("\(paper) contains the share code; print it, then delete it")
        }
        session.output.result(report, text: report.text)
    }

    private func sheet(_ words: [String], _ share: ShareReport, _ session: Session) throws -> String {
        let sheet = ShareSheet(
            words: words, what: HumanText.count(Int(clamping: share.files), "file"),
            host: KeyShowCommand.host(try session.existingNode().configuration),
            date: TimeText.current.date(TimeText.current.now))
        guard let html = sheet.html else { throw Failure(.failed, "cannot encode the share code as a QR code") }
        return html
    }
}

/// `quloud shares`: what others may read.
enum SharesCommand {
    static let definition = CommandDefinition(
        name: "shares", summary: "list active shares", options: [],
        help: """
            Usage: quloud shares

            Lists the shares that you have not ended, oldest first. A share made with `quloud share --reseal`
            has its own copy of the files, which is released when the share ends. Any other share hands out keys
            to chunks that your backups also use.

            Examples:
              quloud shares
              quloud shares --json
            """
    ) { _ throws(UsageError) in
        OperationCommand(SharesRequest(), list: { $0.text(.current) }, orNote: "no active shares")
    }
}
