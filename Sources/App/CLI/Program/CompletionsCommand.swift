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
        name: "completions", summary: "print a shell completion script",
        options: [],
        help: """
            Usage: quloud completions SHELL

            Prints a script that completes quloud's commands and options in bash, zsh or fish. The Debian
            package installs all three.

            Examples:
              mkdir -p ~/.local/share/bash-completion/completions
              quloud completions bash > ~/.local/share/bash-completion/completions/quloud
              mkdir -p ~/.config/fish/completions
              quloud completions fish > ~/.config/fish/completions/quloud.fish
            """
    ) { arguments throws(UsageError) in
        let name = try arguments.next("SHELL")
        guard let shell = Completions.Shell(rawValue: name) else {
            throw UsageError("unsupported shell \"\(name)\"", hint: "use bash, zsh or fish")
        }
        return CompletionsCommand(shell: shell)
    }
}
