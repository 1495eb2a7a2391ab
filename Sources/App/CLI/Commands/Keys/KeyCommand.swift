import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud key`: what there is to do with keys.
enum KeyCommand {
    static let definition = CommandDefinition(
        name: "key", summary: "manage the recovery phrase and encryption keys",
        options: [
            Option("reseal"), Option("root"), Option("qr"), Option("paper", value: "FILE"), Option("remove"),
            Option("new-file", value: "FILE"), Option("need", value: "N"), Option("of", value: "N"),
            Option("to", value: "FILE", isRaw: true),
        ],
        help: """
            Usage: quloud key show [--qr] [--paper FILE]
                   quloud key sheet [--paper FILE]
                   quloud key split --need N --of N [--paper FILE]
                   quloud key join [--to FILE] [FILE...]
                   quloud key passphrase [--new-file FILE] [--remove]
                   quloud key list
                   quloud key rotate [VAULT] [--reseal]
                   quloud key rotate --root

            show        show this node's 24-word recovery phrase on the terminal, after a confirmation
            sheet       print a recovery sheet: where the backups are, whom to ask, the steps of a recovery,
                        and room to write the phrase. It contains no secret
            split       split the phrase into recovery shares for different people. Any --need of them
                        rebuild the phrase; fewer reveal nothing
            join        rebuild the phrase from recovery shares, typed in or read from one FILE each
            passphrase  encrypt owner.key, which holds the same secret as the phrase. The node then needs
                        the passphrase to start: see [owner] passphrase_file
            list        list the vaults. A vault is a part of your data with its own keys, chosen with
                        `quloud backup --vault`
            rotate      create new keys for VAULT (default: "default"). Future backups are encrypted with
                        them

            Options:
              --qr                show: also show the phrase as a QR code
              --paper FILE        show, split: write printable pages with the phrase or shares, a QR code and
                                  recovery instructions. FILE is as secret as the phrase.
                                  sheet: write it as an HTML page, or as text if FILE ends in .txt
              --need N            split: number of shares needed to rebuild the phrase, at least 2
              --of N              split: total number of shares, at most 15
              --to FILE           join: write the phrase to FILE. Use it with `quloud recover --words-file`
              --new-file FILE     passphrase: read the new passphrase from FILE instead of prompting
              --remove            passphrase: remove the passphrase
              --reseal            rotate: also re-encrypt existing snapshots. They stay restorable meanwhile.
                                  If interrupted, the node resumes, or you can rerun the command. Afterwards,
                                  run `quloud prune` to release the old chunks
              --root              rotate: replace the recovery phrase and the keys of all vaults. Stop the
                                  node first

            Examples:
              quloud key show --qr
              quloud key split --need 2 --of 3
              quloud key rotate --reseal
              quloud key rotate --root
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        let homes = [
            "reseal": ["rotate"], "root": ["rotate"], "qr": ["show"], "paper": ["show", "sheet", "split"],
            "remove": ["passphrase"], "new-file": ["passphrase"], "need": ["split"], "of": ["split"], "to": ["join"],
        ]
        try arguments.require(homes, for: action)
        switch action {
        case "show": return KeyShowCommand(showsCode: arguments.flag("qr"), paper: arguments.values("paper").first)
        case "sheet": return KeySheetCommand(paper: arguments.values("paper").first)
        case "split":
            let numbers = ["need", "of"].compactMap { arguments.value($0).flatMap { Int($0) } }
            guard numbers.count == 2, 2...KeyParts.totalMax ~= numbers[1], 2...numbers[1] ~= numbers[0] else {
                throw UsageError(
                    "key split needs --need and --of, each from 2 to \(KeyParts.totalMax); --need cannot exceed --of",
                    hint: "for example, run `quloud key split --need 2 --of 3`")
            }
            return KeySplitCommand(needed: numbers[0], total: numbers[1], paper: arguments.values("paper").first)
        case "join":
            return KeyJoinCommand(files: try arguments.paths("FILE"), target: arguments.values("to").first)
        case "passphrase":
            try arguments.refuseBoth("remove", "new-file")
            return KeyPassphraseCommand(removes: arguments.flag("remove"), file: arguments.values("new-file").first)
        case "list": return VaultCommand.list
        case "rotate":
            let vault = try arguments.nextIfAny("VAULT")
            guard arguments.flag("root") else {
                let request = RotateRequest(vault: vault ?? KeyRing.usual, reseals: arguments.flag("reseal"))
                return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.loss })
            }
            guard vault == nil, !arguments.flag("reseal") else {
                throw UsageError(
                    "--root rotates the keys of all vaults and cannot be combined with VAULT or --reseal",
                    hint: "run `quloud key rotate --root` first, then `quloud key rotate VAULT --reseal`")
            }
            return KeyRootCommand()
        default:
            throw arguments.unknown(action: action)
        }
    }
}
