import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import Testing

@testable import QuloudPresentation
@testable import QuloudServices
@testable import quloud

@Suite struct CommandLineParserTests {
    private func command(_ line: String) throws -> any Command {
        try CommandLineParser.parse(words(line)).get().command
    }

    private func refusal(_ words: [RawText]) -> UsageError? {
        guard case .failure(let error) = CommandLineParser.parse(words) else { return nil }
        return error
    }

    /// Words between spaces; `_` inside stands for a space.
    private func words(_ line: String) -> [RawText] {
        line.split(separator: " ").map { RawText(String($0).split(separator: "_").joined(separator: " ")) }
    }

    @Test func pathsAndPatternsNeedNotBeUTF8() throws {
        let odd = RawText(bytes: [0x61, 0xE9])
        let inline = RawText(bytes: Array("--exclude=".utf8) + odd.bytes)
        let backup = try CommandLineParser.parse(["backup", odd, "--exclude", odd, inline]).get().command
        #expect(isSame(backup, BackupCommand(paths: [odd], excludes: [odd, odd])))
        let restore = try CommandLineParser.parse(["restore", "latest", odd, "--to", odd]).get().command
        #expect(isSame(restore, RestoreCommand(snapshot: .latest, paths: [odd], to: odd)))
        for words: [RawText] in [
            ["backup", "a", "--label", odd], ["restore", odd, "--to", "x"], ["--config", odd, "heal"],
        ] {
            #expect(throws: UsageError.self) { try CommandLineParser.parse(words).get() }
        }
    }

    private func isSame(_ known: any Command, _ other: any Command) -> Bool {
        func compare<Known: Command>(_ known: Known) -> Bool { (other as? Known) == known }
        return compare(known)
    }

    private static let understood: [(String, any Command)] = [
        ("init", InitCommand()),
        (
            "init --data-dir /d --broker=tls://nas:4222 --quorum 2 --force --no-owner",
            InitCommand(dataDirectory: "/d", broker: "tls://nas:4222", quorum: 2, owner: false, force: true)
        ),
        ("init --no-holder --listen 0.0.0.0:4222", InitCommand(listen: "0.0.0.0:4222", holder: false)),
        (
            "init --no-holder --no-owner --broker embedded",
            InitCommand(broker: "embedded", owner: false, holder: false)
        ),
        ("recover", RecoverCommand()),
        ("recover --broker nas:4222", RecoverCommand(broker: "nats://nas:4222")),
        ("recover --words-file -", RecoverCommand(words: .standardInput)),
        (
            "recover --words-file w --broker nats://nas --data-dir d",
            RecoverCommand(words: .file("w"), dataDirectory: "d", broker: "nats://nas")
        ),
        ("node", NodeCommand()),
        ("backup a b", BackupCommand(paths: ["a", "b"])),
        (
            "backup --label a_b --exclude *.tmp a --exclude=x=y --chunking fixed",
            BackupCommand(paths: ["a"], label: "a b", excludes: ["*.tmp", "x=y"], chunking: .fixed)
        ),
        ("backup -- --odd -x", BackupCommand(paths: ["--odd", "-x"])),
        ("backup a -- -- b", BackupCommand(paths: ["a", "--", "b"])),
        ("snapshots", SnapshotsCommand()),
        ("ls latest", ListCommand(snapshot: .latest)),
        ("ls -l 3f9c a/b", ListCommand(snapshot: .id("3f9c"), path: "a/b", long: true)),
        ("restore latest --to d", RestoreCommand(snapshot: .latest, to: "d")),
        (
            "--to=d --overwrite restore 3f a b",
            RestoreCommand(snapshot: .id("3f"), paths: ["a", "b"], to: "d", overwrite: true)
        ),
        ("audit", AuditCommand()),
        ("audit --from-source", AuditCommand(fromSource: true)),
        ("audit --all --node 8b", AuditCommand(node: "8b")),
        ("audit --sample 460 --chunk 1f", AuditCommand(scope: .sample(460), chunk: "1f")),
        ("heal", HealRequest().asCommand), ("heal --accept-losses", HealRequest(acceptsLosses: true).asCommand),
        ("forget 3f9c latest", ForgetCommand(snapshots: [SnapshotSelector("3f9c"), SnapshotSelector("latest")])),
        ("undelete 3f9c", UndeleteRequest(snapshot: "3f9c").asCommand),
        ("prune --dry-run", PruneCommand(isDry: true)), ("prune", PruneCommand()),
        ("snapshots --forgotten", SnapshotsCommand(areForgotten: true)),
        ("key show", KeyShowCommand()),
        ("key show --qr --paper p.html", KeyShowCommand(showsCode: true, paper: "p.html")),
        ("key split --need 2 --of 3 --paper p.html", KeySplitCommand(needed: 2, total: 3, paper: "p.html")),
        ("key join a b --to c", KeyJoinCommand(files: ["a", "b"], target: "c")),
        ("key list", VaultsRequest().asCommand),
        ("key rotate", RotateRequest(vault: "default").asCommand),
        ("key rotate photos --reseal", RotateRequest(vault: "photos", reseals: true).asCommand),
        ("key rotate --root", KeyRootCommand()),
        ("key passphrase --new-file f", KeyPassphraseCommand(file: "f")),
        ("key passphrase --remove", KeyPassphraseCommand(removes: true)),
        ("convert photos --yes", ConvertCommand(vault: "photos", isConfirmed: true)),
        ("status", StatusCommand()), ("plan --nodes 8 --lost 5", PlanRequest(nodes: 8, lostPercent: 5).asCommand),
        ("doctor", DoctorCommand()),
        ("version", VersionCommand()),
        ("--version", VersionCommand()),
        ("help", HelpCommand(topic: nil)),
        ("help restore", HelpCommand(topic: "restore")),
        ("--help", HelpCommand(topic: nil)),
        ("restore -h", HelpCommand(topic: "restore")),
        ("-h restore --overwrite", HelpCommand(topic: "restore")),
    ]

    @Test(arguments: understood.indices) func commandsAreUnderstood(index: Int) throws {
        let (line, expected) = Self.understood[index]
        #expect(isSame(expected, try command(line)), "\(line)")
    }

    @Test(arguments: [
        ("status", GlobalOptions()),
        ("status --config f --json -vv --verbose", GlobalOptions(config: "f", json: true, verbosity: 3)),
        ("-cf -q status", GlobalOptions(config: "f", quiet: true)),
        ("-c f status", GlobalOptions(config: "f")),
        ("-qc=f status", GlobalOptions(config: "f", quiet: true)),
        ("status -vcf", GlobalOptions(config: "f", verbosity: 1)),
    ])
    func globalOptionsMayStandAnywhere(line: String, expected: GlobalOptions) throws {
        #expect(try CommandLineParser.parse(words(line)).get().options == expected)
    }

    @Test(arguments: [
        ("", "no command given", "run `quloud help` to list the commands"),
        ("--json", "no command given", "run `quloud help` to list the commands"),
        ("bakcup x", "unknown command \"bakcup\"", "did you mean \"backup\"?"),
        ("frobnicate", "unknown command \"frobnicate\"", "run `quloud help` to list the commands"),
        ("help bakcup", "unknown command \"bakcup\"", "did you mean \"backup\"?"),
        ("backup", "backup needs a backup set, a PATH or --all", "run `quloud help backup` for usage"),
        (
            "backup --all a", "--all cannot be combined with set names, paths or --files-from",
            "remove --all, or back up the paths with a separate command"
        ),
        ("restore", "restore needs SNAPSHOT", "run `quloud help restore` for usage"),
        ("key", "key needs ACTION", "run `quloud help key` for usage"),
        ("key frob", "key: unknown action \"frob\"", "run `quloud help key` for usage"),
        ("key list --reseal", "--reseal applies only to `quloud key rotate`", "run `quloud help key` for usage"),
        (
            "key rotate a --root",
            "--root rotates the keys of all vaults and cannot be combined with VAULT or --reseal",
            "run `quloud key rotate --root` first, then `quloud key rotate VAULT --reseal`"
        ),
        (
            "log trim door --before 6m",
            #"--before: "6m" could mean minutes or months: write "6min" or "6mo""#,
            "run `quloud help log` for usage"
        ),
        (
            "join 7-river-ladder --no-owner --no-holder",
            "--no-owner and --no-holder together leave the node with no role",
            "use only one of them"
        ),
        ("restore latest", "restore needs --to", "add --to DIR"),
        ("restore latest --to", "--to needs a value", "use --to DIR"),
        ("restore latest --to --overwrite", "--to needs a value", "use --to DIR"),
        ("restore latest --to=", "--to needs a value", "use --to DIR"),
        ("restore latest --to a --to b", "--to was given more than once", "give it only once"),
        ("restore latest --overwite --to a", "unknown option --overwite", "did you mean --overwrite?"),
        ("restore latest --zzzz", "unknown option --zzzz", "run `quloud help restore` to list the options"),
        ("--zzzz", "unknown option --zzzz", "run `quloud help` to list the options"),
        ("status -x", "unknown option -x", "run `quloud help status` to list the options"),
        ("status --quorum 3", "status has no option --quorum", "run `quloud help status` to list the options"),
        ("status -l", "status has no option --long", "run `quloud help status` to list the options"),
        ("status --json=yes", "--json takes no value", "use --json without a value"),
        ("status --json --json", "--json was given more than once", "give it only once"),
        ("status -q -v", "--quiet and --verbose cannot be combined", "use only one of them"),
        ("status now", "status: unexpected argument \"now\"", "run `quloud help status` for usage"),
        ("ls latest a b", "ls: unexpected argument \"b\"", "run `quloud help ls` for usage"),
        ("init --quorum 9", "--replicas: 9 is out of range; use 1 to 8", "run `quloud help init` for usage"),
        ("init --quorum three", "--replicas: \"three\" is not a whole number", "run `quloud help init` for usage"),
        (
            "init --broker nas",
            "--broker: \"nas\" is neither \"embedded\" nor a URL; use a value such as \"nats://nas.example:4222\"",
            "run `quloud help init` for usage"
        ),
        (
            "init --broker nats://a --listen 127.0.0.1:1",
            "--listen applies only to the embedded broker, but --broker names an external one", "use only one of them"
        ),
        (
            "init --broker nats://a --no-owner --no-holder",
            "--no-owner and --no-holder together leave the node with no role",
            "use only one of them"
        ),
        (
            "backup a --chunking rolling", "--chunking: \"rolling\" is not one of \"content\", \"fixed\"",
            "run `quloud help backup` for usage"
        ),
        (
            "audit --sample 0", "--sample: \"0\" is not a number from 1 to 1000000000",
            "run `quloud help audit` for usage"
        ),
        ("audit --all --sample 5", "--all and --sample cannot be combined", "use only one of them"),
        ("status --version", "status has no option --version", "run `quloud help status` to list the options"),
    ])
    func wrongCommandLinesAreRefusedWithAHint(line: String, message: String, hint: String) {
        #expect(refusal(words(line)) == UsageError(message, hint: hint))
    }

    private static let wrongValues: [(String, String)] = [
        ("pause soon", #"DURATION: "soon" is not a duration; use a value such as "90min" or "7 days""#),
        ("pause 0s", #"DURATION: "0s" is out of range; use 1s to 30d"#),
        ("pause 6M", #"DURATION: "6M" could mean minutes or months: write "6min" or "6mo""#),
        ("invite ben --for 5s", #"--for: "5s" is out of range; use 10s to 90d"#),
        ("node drain --by 2y", #"--by: "2y" is out of range; use 0s to 366d"#),
        ("recover --wait 2d", #"--wait: "2d" is out of range; use 0s to 1d"#),
        ("holdings extend ben --for 6m", #"--for: "6m" could mean minutes or months: write "6min" or "6mo""#),
        ("forget --keep-within 6m", #"--keep-within: "6m" could mean minutes or months: write "6min" or "6mo""#),
        ("sets edit a --keep-within 6m", #"--keep-within: "6m" could mean minutes or months: write "6min" or "6mo""#),
        ("log trim door --before 6m_ago", #"--before: "6m" could mean minutes or months: write "6min" or "6mo""#),
        ("quota garden lots", #"SIZE: "lots" is not a size; use a value such as "20 GiB""#),
        ("quota garden 1,500 GB", #"SIZE: "1,500 GB" could mean 1500 or 1.500: write one of these, without the comma"#),
        ("find a --size big", #"--size: "big" is not a size; use a value such as "20 GiB""#),
        (
            "find a --newer soon",
            """
            --newer: "soon" is not a time; \
            use a value such as "2026-11-01", "2026-11-01 14:30", "yesterday" or "2h ago"
            """
        ),
        (
            "log query door --from 01/02/2026",
            #"--from: "01/02/2026" could mean 1 February or 2 January: write "2026-02-01" or "2026-01-02""#
        ),
    ]

    @Test(arguments: wrongValues) func wrongSizesDurationsAndTimesAreExplained(line: String, message: String) {
        let hint = "run `quloud help \(line.prefix { $0 != " " })` for usage"
        #expect(refusal(words(line)) == UsageError(message, hint: hint))
    }

    @Test func emptyArgumentsAreRefused() {
        let expected = UsageError(
            "backup: expected PATH, but the argument is empty", hint: "run `quloud help backup` for usage")
        #expect(refusal(["backup", "a", ""]) == expected)
    }

    @Test func oneOptionNameMeansTheSameInEveryCommand() {
        for option in WordScanner.options {
            let others = WordScanner.options.filter { $0.name == option.name }
            #expect(others.allSatisfy { ($0.value == nil) == (option.value == nil) }, "--\(option.name)")
            #expect(Set(others.compactMap(\.letter)).count <= 1, "--\(option.name)")
            // As in restic, -i is --include for restore and --ignore-case for find.
            guard let letter = option.letter, letter != "i" else { continue }
            let sameLetter = WordScanner.options.filter { $0.letter == letter }
            #expect(sameLetter.allSatisfy { $0.name == option.name }, "--\(option.name)")
        }
    }

    @Test func aLetterMeansTheOptionOfItsCommand() throws {
        func scan(_ words: RawText...) throws -> [String] { try WordScanner.scan(words).order }
        #expect(try scan("restore", "latest", "-i", "*.jpg", "-t", "/srv") == ["include", "to"])
        #expect(try scan("find", "-i", "*.jpg") == ["ignore-case"])
    }

    /// Options may precede the command, so the scanner must know their arity without it.
    @Test func everySpellingHasOneArityInAllCommands() {
        var takesValue: [String: Bool] = [:]
        for definition in CommandDefinition.all {
            let spellings = (definition.options + Option.global).flatMap(\.spellings)
            #expect(Set(spellings.map(\.name)).count == spellings.count, "\(definition.name) repeats a spelling")
            for option in spellings {
                let known = takesValue[option.name] ?? (option.value != nil)
                #expect(known == (option.value != nil), "\(definition.name) --\(option.name)")
                takesValue[option.name] = known
            }
        }
    }

    @Test func settingsOfInitBecomeOverrides() throws {
        let command = try #require(try command("init --quorum 2 --no-holder --data-dir d") as? InitCommand)
        let paths = ConfigurationPaths(home: "/h", workingDirectory: "/w", isOfMachine: false)
        let configuration = try Configuration.resolve(overrides: command.overrides, paths: paths)
        #expect(configuration.owner.quorum == 2)
        #expect(!configuration.holder.enabled)
        #expect(configuration.node.dataDirectory == "/w/d")
    }
}
