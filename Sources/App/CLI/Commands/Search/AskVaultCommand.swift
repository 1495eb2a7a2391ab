import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSearch
import QuloudSystem

/// `quloud vault index`.
struct IndexVaultCommand: Command {
    var name: String
    var owner: RawText?

    func run(_ session: Session) async throws {
        do {
            try await index(session)
        } catch let failure as Failure where failure.kind == .notFound {
            throw await session.refusal(ofVault: name, of: owner.map(session.card)) ?? failure
        }
    }

    private func index(_ session: Session) async throws {
        let (search, output) = (try session.search(name, of: owner), session.output)
        let configuration = try session.existingNode().configuration
        let report = try await session.watching { reporter in
            try await search.index { request in
                try await QuloudNode.perform(request, configuration: configuration, logger: reporter.logger()) {
                    reporter.show($0)
                }
            } willWait: {
                output.note("waiting for another update of an index to finish")
            } progress: { done, total in
                if done < total {
                    output.note("embedded \(HumanText.number(done)) of \(HumanText.count(total, "passage"))")
                }
            }
        }
        if let warning = report.warning { output.warning(warning) }
        output.result(report, text: report.text(namesAll: session.options.verbosity > 0))
    }
}

/// `quloud vault ask`.
struct AskVaultCommand: Command {
    var name: String
    var question: String
    /// A command for a shell; nil for the configured model, if there is one.
    var program: String?
    var owner: RawText?
    var continues = false
    var showsPassages = false

    func run(_ session: Session) async throws {
        let search = try session.search(name, of: owner)
        let (report, prompt) = try await session.watching { _ in
            try await search.ask(
                question, continues: continues, answers: program == nil && !showsPassages,
                at: Timestamp(milliseconds: TimeText.current.now))
        }
        if let warning = report.warning { session.output.warning(warning) }
        defer { if !session.options.json { session.output.note(report.age(of: name, .current)) } }
        guard let program else { return session.output.result(report, text: report.text) }
        guard !report.passages.isEmpty else {
            return session.output.note("no matches in vault \(name), so `\(program)` was not run")
        }
        var run = ConfinedRun("/bin/sh", ["-c", program])
        (run.environment, run.input, run.deniesSockets) = (
            session.environment.map { "\($0.key)=\($0.value)" }, Array(prompt.utf8), true
        )
        let exit = try await run.runInForeground()
        guard exit == .code(0) else {
            throw Failure(
                .failed, "`\(program)` \(exit.summary)",
                hint:
                    exit == .code(127)
                    ? "check the command's name and path"
                    : "the command can open no socket; to use a model server such as Ollama, set [search] endpoint instead"
            )
        }
    }
}

/// `quloud vault history`.
struct VaultHistoryCommand: Command {
    var name: String
    var owner: RawText?
    var clears = false

    func run(_ session: Session) async throws {
        let search = try session.search(name, of: owner)
        guard !clears else {
            let remaining = try await search.clearHistory()
            session.output.note("deleted the questions about vault \(name)")
            guard remaining > 0 else { return }
            return session.output.warning(
                "kept \(Wording.count(remaining, "question")) about other vaults named \(name); "
                    + "choose those with --of")
        }
        let asked = try await search.history()
        if asked.isEmpty { session.output.note("no questions about vault \(name) yet") }
        session.output.list(asked, text: asked.text(.current))
    }
}

extension Session {
    fileprivate func search(_ vault: String, of owner: RawText?) throws -> VaultSearch {
        try SearchExtension.search(vault, of: owner.map(card), existingNode().configuration)
    }
}

enum SearchCommands: CommandExtension {
    static func vaultAction(_ action: String, _ arguments: inout Arguments) throws(UsageError) -> (any Command)? {
        switch action {
        case "index": return IndexVaultCommand(name: try arguments.next("NAME"), owner: arguments.values("of").first)
        case "history":
            return VaultHistoryCommand(
                name: try arguments.next("NAME"), owner: arguments.values("of").first, clears: arguments.flag("clear"))
        case "ask":
            let name = try arguments.next("NAME")
            let question = try arguments.phrase("QUESTION")
            return AskVaultCommand(
                name: name, question: question, program: arguments.value("with"),
                owner: arguments.values("of").first, continues: arguments.flag("continue"),
                showsPassages: arguments.flag("no-answer"))
        default: return nil
        }
    }
}
