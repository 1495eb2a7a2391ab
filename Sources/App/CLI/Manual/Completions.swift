/// What a shell offers when somebody presses the tabulator key.
enum Completions {
    enum Shell: String, CaseIterable, Sendable {
        case bash, zsh, fish
    }

    static func script(for shell: Shell) -> String {
        switch shell {
        case .bash: bash
        case .zsh: zsh
        case .fish: fish
        }
    }

    /// A command with all that may follow it.
    fileprivate struct Entry {
        let name: String
        let summary: String
        let actions: [String]
        let options: [(option: Option, summary: String)]
        /// Files may follow.
        let takesFiles: Bool
    }

    private static let fileWords = ["PATH", "FILE", "FOLDER", "DIR"]

    private static var entries: [Entry] {
        let global = HelpPage(HelpCommand.globalOptions)
        return CommandDefinition.all.map { definition in
            let page = definition.page
            let words = definition.name == "help" ? CommandDefinition.all.map(\.name) : page.actions
            return Entry(
                name: definition.name, summary: definition.summary,
                actions: definition.name == "completions" ? Shell.allCases.map(\.rawValue) : words,
                options: definition.options.map { ($0, page.summary(of: $0)) }
                    + Option.global.filter { $0.name != "version" }.map { ($0, global.summary(of: $0)) },
                takesFiles: page.usage.contains { line in
                    line.split(separator: " ").dropFirst(2).contains { word in
                        fileWords.contains { word.filter(\.isLetter) == $0 }
                    }
                })
        }
    }
}

extension Option {
    /// Its value is the name of a file or a folder.
    fileprivate var takesFile: Bool { value == "FILE" || value == "DIR" || value == "FOLDER" }
    fileprivate var takesFolder: Bool { value == "DIR" || value == "FOLDER" }
}

// MARK: - bash

extension Completions {
    private static var bash: String {
        let names = entries.map(\.name).joined(separator: " ")
        let cases = entries.map { entry in
            let options = entry.options.map { "--\($0.option.name)" }.joined(separator: " ")
            return """
                        \(entry.name)) options="\(options)" words="\(entry.actions.joined(separator: " "))" files=\(entry.takesFiles ? 1 : 0) ;;
                """
        }
        let valued = Dictionary(grouping: WordScanner.options.filter { $0.value != nil }, by: \.takesFile)
        func pattern(_ takesFile: Bool) -> String {
            Set(valued[takesFile, default: []].map { "--\($0.name)" }).sorted().joined(separator: "|")
        }
        return """
            # bash completion for quloud; made by "quloud completions bash".
            _quloud() {
                local current=${COMP_WORDS[COMP_CWORD]} previous=${COMP_WORDS[COMP_CWORD - 1]}
                local command= options= words= files=0 index
                COMPREPLY=()
                case $previous in
                    \(pattern(true))|-c) compopt -o filenames; mapfile -t COMPREPLY < <(compgen -f -- "$current"); return ;;
                    \(pattern(false))) return ;;
                esac
                for ((index = 1; index < COMP_CWORD; index++)); do
                    case ${COMP_WORDS[index]} in
                        \(pattern(true))|\(pattern(false))|-c) ((index++)) ;;
                        -*) ;;
                        *) command=${COMP_WORDS[index]}; break ;;
                    esac
                done
                case $command in
                    "") words="\(names)" options="--config --json --quiet --verbose --help --version" ;;
            \(cases.joined(separator: "\n"))
                    *) return ;;
                esac
                if [[ $current == -* ]]; then
                    mapfile -t COMPREPLY < <(compgen -W "$options" -- "$current")
                    return
                fi
                ((index == COMP_CWORD - 1 || index == COMP_CWORD)) && mapfile -t COMPREPLY < <(compgen -W "$words" -- "$current")
                if ((files && ${#COMPREPLY[@]} == 0)); then
                    compopt -o filenames
                    mapfile -t COMPREPLY < <(compgen -f -- "$current")
                fi
            }
            complete -F _quloud quloud

            """
    }
}

// MARK: - zsh

extension Completions {
    private static var zsh: String {
        let commands = entries.map { "        '\($0.name):\(quoted($0.summary))'" }
        let cases = entries.map { entry in
            let options = entry.options.map { "            \(zsh($0.option, $0.summary))" }
            let rest =
                entry.actions.isEmpty
                ? (entry.takesFiles ? "'*:file:_files'" : "'*: :'")
                : "'1:action:(\(entry.actions.joined(separator: " ")))' '*:file:_files'"
            return """
                        \(entry.name))
                            _arguments -s \\
                \(options.joined(separator: " \\\n")) \\
                                \(rest) ;;
                """
        }
        return """
            #compdef quloud
            # zsh completion for quloud; made by "quloud completions zsh".
            _quloud() {
                local -a commands
                commands=(
            \(commands.joined(separator: "\n"))
                )
                local state line
                _arguments -C '(-c --config)'{-c,--config}'[the configuration]:file:_files' '1:command:->command' '*::argument:->argument'
                case $state in
                command) _describe command commands ;;
                argument)
                    case $line[1] in
            \(cases.joined(separator: "\n"))
                    esac ;;
                esac
            }
            _quloud "$@"

            """
    }

    private static func zsh(_ option: Option, _ summary: String) -> String {
        let text = quoted(summary).replacing("[", with: "\\[").replacing("]", with: "\\]")
        let repeated = option.isRepeatable ? "*" : ""
        let action = option.takesFolder ? "_files -/" : option.takesFile ? "_files" : " "
        return "'\(repeated)--\(option.name)[\(text)]\(option.value.map { ":\($0):\(action)" } ?? "")'"
    }

    private static func quoted(_ text: String) -> String {
        text.replacing("'", with: "'\\''").replacing(":", with: "\\:")
    }
}

// MARK: - fish

extension Completions {
    private static var fish: String {
        var lines = ["# fish completion for quloud; made by \"quloud completions fish\".", "complete -c quloud -f"]
        for entry in entries {
            lines.append(
                "complete -c quloud -n __fish_use_subcommand -a \(entry.name) -d \(fishText(entry.summary))")
        }
        for entry in entries {
            let here = "-n '__fish_seen_subcommand_from \(entry.name)'"
            if entry.takesFiles { lines.append("complete -c quloud \(here) -F") }
            for action in entry.actions { lines.append("complete -c quloud \(here) -a \(action)") }
            for (option, summary) in entry.options {
                let letter = option.letter.map { " -s \($0)" } ?? ""
                let value = option.value == nil ? "" : option.takesFile ? " -r -F" : " -x"
                lines.append("complete -c quloud \(here) -l \(option.name)\(letter)\(value) -d \(fishText(summary))")
            }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    private static func fishText(_ text: String) -> String {
        "'" + text.replacing("\\", with: "\\\\").replacing("'", with: "\\'") + "'"
    }
}
