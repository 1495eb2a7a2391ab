import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud audit`: let holders prove now what they keep.
struct AuditCommand: Command {
    /// How many replicas are challenged.
    enum Scope: Sendable, Equatable {
        case all
        /// So many, drawn at random.
        case sample(Int)
    }

    var scope = Scope.all
    /// Only replicas on this node: its id, or the beginning of it.
    var node: String?
    /// Only replicas of this chunk: its id, or the beginning of it.
    var chunk: String?
    /// Written, to let somebody else audit.
    var newCard: RawText?
    /// Of somebody in whose place this node asks.
    var card: RawText?

    static let definition = CommandDefinition(
        name: "audit", summary: "challenge holders to prove that they still have every byte",
        options: [
            Option("all"), Option("sample", value: "N"), Option("node", value: "ID"), Option("chunk", value: "ID"),
            Option("write-card", value: "FILE", isRaw: true), Option("card", value: "FILE", isRaw: true),
        ],
        help: """
            Usage: quloud audit [options]

            Challenges holders with fresh seeds and records what they prove. Names each replica that is
            lost, with its node and the reason, and ends with status 4 then; "quloud heal" replaces it.

            Options:
              --all               challenge every replica (default)
              --sample N          challenge N replicas drawn at random
              --node ID           only replicas on one node; the beginning of its id is enough
              --chunk ID          only replicas of one chunk; the beginning of its id is enough
              --write-card FILE   let somebody else audit what is backed up by now: with FILE they can
                                  neither read nor delete anything. Not for those who keep it for you
              --card FILE         audit for whoever wrote FILE, on a node with an owner of its own

            Examples:
              quloud audit
              quloud audit --sample 460
              quloud audit --node 8b1f --json
            """
    ) { arguments throws(UsageError) in
        let sample = try arguments.number("sample", in: 1...1_000_000_000)
        if sample != nil, arguments.flag("all") {
            throw UsageError("--all and --sample exclude each other", hint: "keep one of them")
        }
        let (newCard, card) = (arguments.values("write-card").first, arguments.values("card").first)
        if newCard != nil, card != nil {
            throw UsageError("--write-card and --card exclude each other", hint: "keep one of them")
        }
        return AuditCommand(
            scope: sample.map(Scope.sample) ?? .all, node: arguments.value("node"), chunk: arguments.value("chunk"),
            newCard: newCard, card: card)
    }
}

extension AuditCommand {
    func run(_ session: Session) async throws {
        if let newCard {
            let report = try await session.perform(WriteCardRequest(to: session.absolute(newCard)))
            return session.output.result(report, text: report.text(.current))
        }
        if let card {
            let report = try await session.perform(CardAuditRequest(session.absolute(card)))
            return try session.conclude(report, text: report.text(.current), report.loss)
        }
        var request = AuditRequest(node: node, chunk: chunk)
        if case .sample(let count) = scope { request.sample = count }
        let report = try await session.perform(request)
        try session.conclude(report, text: report.text, report.loss)
    }
}
