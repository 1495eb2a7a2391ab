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
    /// Per-chunk proofs wherever the source is unchanged.
    var fromSource = false
    /// Written, to let somebody else audit.
    var newCard: RawText?
    /// Of somebody in whose place this node asks.
    var card: RawText?

    static let definition = CommandDefinition(
        name: "audit", summary: "verify that holders still store your backups",
        options: [
            Option("all", alias: "read-data"), Option("sample", value: "N"), Option("node", value: "ID"),
            Option("chunk", value: "ID"), Option("from-source"),
            Option("write-card", value: "FILE", isRaw: true), Option("card", value: "FILE", isRaw: true),
        ],
        help: """
            Usage: quloud audit [options]

            Makes holders prove that they still have every byte of your data, and records the results. If a
            replica is lost, the command names the chunk, the holder and the reason, and exits with status 4.
            Run `quloud repair` to replace lost replicas. `quloud check` is the same command.

            Most replicas are checked by aggregate proof, which needs no local data. While the broker is
            unreachable, only holders with a direct link are checked; if any is left out, the exit status is 3.

            Options:
              --all               audit every replica (default; alias: --read-data)
              --sample N          audit N replicas chosen at random
              --node ID           audit only the replicas on this holder; a prefix of its id is enough
              --chunk ID          audit only the replicas of this chunk; a prefix of its id is enough
              --from-source       compare every replica with its local file, if that is unchanged, instead of
                                  using aggregate proofs; this reads and encrypts the files again
              --write-card FILE   write an audit token to FILE. It lets another member audit the data backed
                                  up so far, but not read or delete it. Never give it to one of your
                                  holders, which could use it to forge proofs
              --card FILE         audit another member's backups with the audit token in FILE; this node
                                  must have the owner role

            Examples:
              quloud audit
              quloud audit --sample 460
              quloud audit --node 8b1f --json
            """
    ) { arguments throws(UsageError) in
        let sample = try arguments.number("sample", in: 1...1_000_000_000)
        try arguments.refuseBoth("all", "sample")
        try arguments.refuseBoth("write-card", "card")
        let (newCard, card) = (arguments.values("write-card").first, arguments.values("card").first)
        let fromSource = arguments.flag("from-source")
        if fromSource, newCard != nil || card != nil {
            throw UsageError(
                "--from-source cannot be combined with --write-card or --card",
                hint: "an audit token allows only aggregate proofs")
        }
        return AuditCommand(
            scope: sample.map(Scope.sample) ?? .all, node: arguments.value("node"), chunk: arguments.value("chunk"),
            fromSource: fromSource, newCard: newCard, card: card)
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
        var request = AuditRequest(node: node, chunk: chunk, fromSource: fromSource ? true : nil)
        if case .sample(let count) = scope { request.sample = count }
        let report = try await session.perform(request)
        try session.conclude(report, text: report.text, report.loss)
    }
}
