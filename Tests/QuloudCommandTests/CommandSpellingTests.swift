import QuloudCore
import QuloudDaemon
import Testing

@testable import QuloudServices
@testable import quloud

/// Aliases, the habits of restic and Borg users, and the commands that change the configuration.
@Suite struct CommandSpellingTests {
    /// Words are separated by spaces; "+" stands for a space inside a word.
    private func parse(_ line: String) -> Result<Invocation, UsageError> {
        CommandLineParser.parse(line.split(separator: " ").map { RawText(String($0).replacing("+", with: " ")) })
    }

    private func command(_ line: String) throws -> any Command { try parse(line).get().command }

    private func isSame(_ known: any Command, _ other: any Command) -> Bool {
        func compare<Known: Command>(_ known: Known) -> Bool { (other as? Known) == known }
        return compare(known)
    }

    private static let synonyms: [(String, String)] = [
        ("check", "audit"), ("check --read-data", "audit --all"), ("repair", "heal"), ("ui", "page"),
        ("quota garden 1G", "grant garden 1GiB"), ("grant garden Default", "grant garden usual"),
        ("peers", "friends"), ("friends list", "friends"), ("sets list", "sets"), ("notify list", "notify"),
        ("extract latest --target d", "restore latest --to d"), ("--target=d restore latest", "restore latest --to d"),
        ("restore latest --to d -n -e x", "restore latest --to d --dry-run --exclude x"),
        ("open f --target d", "open f --to d"),
        ("share latest a --label ben --card c", "share latest a --for ben --to c"),
        ("backup a -n -e x --exclude-from f", "backup a --dry-run --exclude x --exclude-file f"),
        ("backup a --chunking Fixed", "backup a --chunking fixed"),
        ("prune -n", "prune --dry-run"), ("forget --policy -n", "forget --policy --dry-run"),
        ("migrate restic r --set a -n", "migrate restic r --set a --dry-run"),
        ("find -i a", "find a --ignore-case"),
        ("find a --newer 2026-11-01+14:30+UTC", "find a --newer 2026-11-01T14:30:00Z"),
        ("init --replicas 2", "init --quorum 2"), ("recover --replicas 2", "recover --quorum 2"),
        ("join 7-river-ladder --replicas 2", "join 7-river-ladder --quorum 2"),
        ("invite ben --valid-for 2+days", "invite ben --for 48h"), ("pause 1 h", "pause 60min"),
        (
            "log query door --since 2026-11-01 --until 2026/11/02",
            "log query door --from 2026-11-01 --to 2026-11-02"
        ),
        ("help friends remove", "help friends"),
        ("config list", "config get"), ("config show quorum", "config get quorum"),
        ("config set quorum=2", "config set quorum 2"),
        ("notify add EMail a@example.org", "notify add mail a@example.org"),
        ("sets add a /a -e x -o quorum=4", "sets add a /a --exclude x --option quorum=4"),
        ("sets edit a --schedule Never", "sets edit a --schedule manual"),
    ]

    @Test(arguments: synonyms) func otherSpellingsMeanTheSame(line: String, usual: String) throws {
        let (typed, expected) = (try command(line), try command(usual))
        #expect(isSame(expected, typed))
    }

    @Test func everyAliasNamesACommandAndHidesNone() {
        let names = CommandDefinition.all.map(\.name)
        #expect(Set(names).count == names.count)
        for (alias, name) in CommandDefinition.aliases {
            #expect(!names.contains(alias))
            #expect(CommandDefinition.named(alias)?.name == name)
        }
    }

    private static let understood: [(String, any Command)] = [
        ("help --all", HelpCommand(topic: nil, isFull: true)),
        ("restore photos --to d", RestoreCommand(snapshot: SnapshotSelector("photos"), to: "d")),
        (
            "restore latest --to d --include *.jpg --include a --exclude b --dry-run",
            RestoreCommand(snapshot: .latest, to: "d", includes: ["*.jpg", "a"], excludes: ["b"], isDry: true)
        ),
        ("snapshots photos mail --tag a --tag b", SnapshotsCommand(sets: ["photos", "mail"], tags: ["a", "b"])),
        ("snapshots unpin 3f 8b", SnapshotsCommand(pinning: .init(isPinned: false, snapshots: ["3f", "8b"]))),
        ("forget 3f --prune", ForgetCommand(snapshots: [SnapshotSelector("3f")], prunes: true)),
        ("forget --policy photos", ForgetCommand(sets: ["photos"])),
        ("backup a --exclude-file f --exclude-from g", BackupCommand(paths: ["a"], excludeFiles: ["f", "g"])),
        ("find -i *.JPG --size 10M", FindCommand(patterns: ["*.JPG"], sizeMin: 10_485_760, ignoresCase: true)),
        (
            "find a --newer 1970-01-02T00:00:00Z",
            FindCommand(patterns: ["a"], newerThan: Timestamp(milliseconds: 86_400_000))
        ),
        ("grant Ben+NAS 200 GB", GrantCommand(friend: "Ben NAS", bytes: 200_000_000_000)),
        (
            "grant garden 1,5 TB --shrink-by 2w",
            GrantCommand(friend: "garden", bytes: 1_500_000_000_000, returnWithin: .days(14))
        ),
        ("pause 7 days", PauseRequest(for: .days(7)).asCommand),
        ("holdings extend ben --for 6mo", ExtendLeasesRequest(of: "ben", for: .days(180)).asCommand),
        ("sets", SetsCommand()), ("sets remove My+Documents", RemoveSetCommand(name: "My Documents")),
        ("notify", ListChannelsCommand()), ("notify test a b", NotifyTestRequest(names: ["a", "b"]).asCommand),
        ("notify remove phone", RemoveChannelCommand(name: "phone")),
        ("config get", ConfigCommand.get(nil)), ("config get owner.quorum", ConfigCommand.get("owner.quorum")),
        ("config set capacity 500 GB", ConfigCommand.set("capacity", ["500", "GB"])),
        ("config unset capacity", ConfigCommand.set("capacity", nil)),
        ("config check", ConfigCommand.check), ("config example", ConfigCommand.example),
    ]

    @Test(arguments: understood.indices) func optionsAndActionsAreUnderstood(index: Int) throws {
        let (line, expected) = Self.understood[index]
        #expect(isSame(expected, try command(line)), "\(line)")
    }

    @Test func aQuotaWithoutAUnitIsDoubted() throws {
        let grant = try #require(try command("grant garden 500") as? GrantCommand)
        #expect(grant.bytes == 500)
        #expect(grant.doubt?.contains("means 500 bytes") == true)
    }

    @Test func keepOptionsBecomeARule() throws {
        let line = """
            forget photos --keep-last 1 --keep-hourly 2 --keep-daily 3 --keep-weekly 4 --keep-monthly 5 \
            --keep-yearly 6 --keep-within 6mo --keep-tag a --keep-tag b --prune -n
            """
        var rule = KeepRule()
        (rule.last, rule.hourly, rule.daily, rule.weekly, rule.monthly, rule.yearly) = (1, 2, 3, 4, 5, 6)
        (rule.within, rule.tags) = (.days(180), ["a", "b"])
        let forget = try #require(try command(line) as? ForgetCommand)
        #expect(forget == ForgetCommand(sets: ["photos"], rule: rule, isDry: true, prunes: true))
    }

    @Test func optionsOfANewSetBecomeItsKeys() throws {
        let line = """
            sets add My+Documents ~/a b --schedule every+6+hours -e *.tmp -e cache/ --exclude-file f --tag t \
            --keep-daily 7 --keep-within 2w --keep-tag k -o exclude-caches=true -o before=a=b
            """
        let add = try #require(try command(line) as? AddSetCommand)
        let expected: [String: [String]] = [
            "schedule": ["every 6 hours"], "excludes": ["*.tmp", "cache/"], "exclude_file": ["f"], "tags": ["t"],
            "keep.daily": ["7"], "keep.within": ["2w"], "keep.tags": ["k"], "exclude_caches": ["true"],
            "before": ["a=b"],
        ]
        #expect(add.name == "My Documents")
        #expect(add.paths == ["~/a", "b"])
        #expect(add.settings.words == expected)
    }

    @Test func editingASetAddsRemovesAndUnsets() throws {
        let line = "sets edit a --add-path b --remove-path c --remove-exclude d --unset keep.daily --schedule manual"
        let edit = try #require(try command(line) as? EditSetCommand)
        #expect(edit.addedPaths == ["b"])
        #expect(edit.removedPaths == ["c"])
        #expect(edit.removedExcludes == ["d"])
        #expect(edit.unset == ["keep.daily"])
        #expect(edit.settings.words == ["schedule": [""]])
    }

    @Test func optionsOfANewChannelBecomeItsKeys() throws {
        let line = "notify add ntfy https://ntfy.example/x --name phone --on loss,attention --on recovered"
        let phone = try #require(try command(line + " --secret-file f") as? AddChannelCommand)
        let expected: [String: [String]] = [
            "ntfy": ["https://ntfy.example/x"], "name": ["phone"], "on": ["loss", "attention", "recovered"],
            "secret_file": ["f"],
        ]
        #expect(phone.name == "phone")
        #expect(phone.settings.words == expected)
        let mail = try #require(try command("notify add mail a@example.org b@example.org") as? AddChannelCommand)
        #expect(mail.name == "mail")
        #expect(mail.settings.words == ["mail": ["a@example.org b@example.org"]])
    }

    private static let refused: [(String, String)] = [
        ("restore latest --to a --target b", "--to was given more than once"),
        ("status --target a", "status has no option --target"),
        ("restore --all --to a --include b", "--include does not apply to `quloud restore --all`"),
        ("snapshots pin", "snapshots needs SNAPSHOT"),
        ("snapshots pin 3f --tag a", "--tag does not apply to `quloud snapshots pin`"),
        ("friends list --force", "--force does not apply to `quloud friends list`"),
        ("forget --policy --keep-last 1", "--policy and the --keep options cannot be combined"),
        ("forget --keep-last 0", "this policy has no rule, because every count is 0"),
        ("forget --keep-daily all", "--keep-daily: \"all\" is not a number from 0 to 100000"),
        ("forget 3f -n", "--dry-run applies only to --policy and the --keep options"),
        ("sets rebuild a", "sets: unknown action \"rebuild\""), ("sets add a", "sets needs PATH"),
        ("sets edit a", "sets edit needs an option that says what to change"),
        ("sets add a b --add-path c", "--add-path does not apply to `quloud sets add`"),
        ("sets remove a --keep-daily 1", "--keep-daily does not apply to `quloud sets remove`"),
        ("sets edit a -o quorum", "--option: \"quorum\" is not of the form KEY=VALUE"),
        ("sets edit a -o name=b", "--option cannot set name or paths"),
        ("sets edit a --unset shedule", "unknown key shedule"),
        ("notify add pigeon a", "notify: unknown kind \"pigeon\""), ("notify add mail", "notify needs TARGET"),
        ("notify test --name a", "--name does not apply to `quloud notify test`"),
        ("notify send", "notify: unknown action \"send\""),
        ("config set quorum", "config set needs a VALUE"), ("config edit", "config: unknown action \"edit\""),
    ]

    @Test(arguments: refused) func mistakesAreRefused(line: String, message: String) {
        let error = #expect(throws: UsageError.self) { try parse(line).get() }
        #expect(error?.message == message)
    }
}
