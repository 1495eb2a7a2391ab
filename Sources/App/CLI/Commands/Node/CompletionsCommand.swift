import QuloudSystem

/// `quloud completions`: what a shell reads to complete commands and options.
struct CompletionsCommand: Command {
    var shell: Completions.Shell

    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        let script = Completions.script(for: shell)
        session.output.result(["script": .string(script)], text: script)
    }

    static let definition = CommandDefinition(
        name: "completions", summary: "let a shell complete commands and options",
        options: [],
        help: """
            Usage: quloud completions SHELL

            Writes what bash, zsh or fish read to complete commands and options of quloud. The Debian
            package brings all three.

            Examples:
              quloud completions bash > ~/.local/share/bash-completion/completions/quloud
              quloud completions fish > ~/.config/fish/completions/quloud.fish
            """
    ) { arguments throws(UsageError) in
        let name = try arguments.next("SHELL")
        guard let shell = Completions.Shell(rawValue: name) else {
            throw UsageError("completions does not know \"\(name)\"", hint: "write bash, zsh or fish")
        }
        return CompletionsCommand(shell: shell)
    }
}
