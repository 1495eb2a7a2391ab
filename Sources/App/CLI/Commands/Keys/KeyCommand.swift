import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud key`: what there is to do with keys.
enum KeyCommand {
    static let definition = CommandDefinition(
        name: "key", summary: "show the recovery words, lock them, make new keys",
        options: [
            Option("reseal"), Option("root"), Option("qr"), Option("paper", value: "FILE"), Option("remove"),
            Option("new-file", value: "FILE"), Option("need", value: "N"), Option("of", value: "N"),
            Option("to", value: "FILE", isRaw: true),
        ],
        help: """
            Usage: quloud key show [--qr] [--paper FILE]
                   quloud key split --need N --of N [--paper FILE]
                   quloud key join [--to FILE] [FILE...]
                   quloud key passphrase [--new-file FILE] [--remove]
                   quloud key list
                   quloud key rotate [VAULT] [--reseal]
                   quloud key rotate --root

            show        shows the 24 recovery words of the owner on this node. Asks for a
                        confirmation first, and writes them to the terminal and nowhere else.
            split       shows the words in parts, to be kept by different people: any N of them bring
                        the words back, and fewer say nothing.
            join        asks for such parts, or reads one from each FILE, and shows the words.
            passphrase  locks owner.key, from which the words are made, with a passphrase. The node
                        needs it to start: see passphrase_file in node.example.toml.
            list        lists the vaults: parts of your data with keys of their own, named by
                        "quloud backup --vault".
            rotate      makes new keys for a vault (default: "default"). What is backed up from now on
                        is sealed with them.

            Options:
              --qr                show: also as a code to scan
              --paper FILE        show, split: write pages to print, with words, code and what to do; they
                                  are as secret as the words
              --need N            split: how many parts are needed, 2 or more
              --of N              split: how many parts there are, at most 15
              --to FILE           join: write the words to FILE, for "quloud recover --words-file FILE"
              --new-file FILE     passphrase: take the new one from FILE instead of asking
              --remove            passphrase: remove it
              --reseal            rotate: also move existing backups to the new keys. Every snapshot can
                                  be restored meanwhile. After an interruption the node continues, or
                                  the same command does. Then let "quloud prune" free the old chunks
              --root              rotate: make new recovery words, and new keys for all vaults. Stop
                                  the node first

            Examples:
              quloud key show --qr
              quloud key split --need 2 --of 3
              quloud key rotate --root
              quloud key rotate photos --reseal
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let homes = [
            "reseal": ["rotate"], "root": ["rotate"], "qr": ["show"], "paper": ["show", "split"],
            "remove": ["passphrase"], "new-file": ["passphrase"], "need": ["split"], "of": ["split"], "to": ["join"],
        ]
        for (option, homes) in homes.sorted(by: { $0.key < $1.key })
        where arguments.flag(option) && !homes.contains(action) {
            throw UsageError(
                "--\(option) belongs to key \(homes.joined(separator: " and key "))",
                hint: "quloud help key shows how to call it")
        }
        switch action {
        case "show": return KeyShowCommand(showsCode: arguments.flag("qr"), paper: arguments.values("paper").first)
        case "split":
            let numbers = ["need", "of"].compactMap { arguments.value($0).flatMap { Int($0) } }
            guard numbers.count == 2, 2...KeyParts.totalMax ~= numbers[1], 2...numbers[1] ~= numbers[0] else {
                throw UsageError(
                    "key split wants to know how many parts of how many are needed: 2 or more, of at most \(KeyParts.totalMax)",
                    hint: "write for example quloud key split --need 2 --of 3")
            }
            return KeySplitCommand(needed: numbers[0], total: numbers[1], paper: arguments.values("paper").first)
        case "join":
            var files: [RawText] = []
            while let file = try arguments.nextPathIfAny("FILE") { files.append(file) }
            return KeyJoinCommand(files: files, target: arguments.values("to").first)
        case "passphrase":
            if arguments.flag("remove"), arguments.flag("new-file") {
                throw UsageError("--remove and --new-file exclude each other", hint: "drop one of them")
            }
            return KeyPassphraseCommand(removes: arguments.flag("remove"), file: arguments.values("new-file").first)
        case "list": return VaultListCommand()
        case "rotate":
            let vault = try arguments.nextIfAny("VAULT")
            guard arguments.flag("root") else {
                return KeyRotateCommand(vault: vault ?? KeyRing.usual, reseals: arguments.flag("reseal"))
            }
            guard vault == nil, !arguments.flag("reseal") else {
                throw UsageError(
                    "--root makes new keys for all vaults", hint: "run quloud key rotate VAULT --reseal afterwards")
            }
            return KeyRootCommand()
        default:
            throw UsageError("key does not know \"\(action)\"", hint: "quloud help key shows what it does")
        }
    }
}

struct KeyRotateCommand: Command {
    var vault: String
    var reseals = false

    func run(_ session: Session) async throws {
        let report = try await session.perform(RotateRequest(vault: vault, reseals: reseals))
        try session.conclude(report, text: report.text, report.loss)
    }
}
