import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud config`: reads, changes and checks `node.toml`.
enum ConfigCommand: Command {
    /// nil: every key.
    case get(String?)
    /// Without words, the key goes back to its default.
    case set(String, [String]?)
    /// For keys that are only valid together.
    case setSeveral([String: String])
    case check
    case example

    var worksAsNode: Bool { self != .example }

    static let definition = CommandDefinition(
        name: "config", summary: "show, change or check the configuration",
        options: [],
        help: """
            Usage: quloud config get [KEY]
                   quloud config set KEY VALUE...
                   quloud config set KEY=VALUE...
                   quloud config unset KEY
                   quloud config check
                   quloud config example

            KEY is SECTION.NAME, such as holder.capacity, or the name alone if only one section has it. For
            backup sets and notifications, use `quloud sets` and `quloud notify`.

            get         print the value in effect, including defaults and environment variables. Without
                        KEY, print every key
            set         change a key in node.toml, keeping the file's comments, and reload the daemon. Give
                        a list as several values. If the result is invalid, nothing is changed
            unset       remove a key, so that its default applies
            check       report errors and doubtful values; exits with status 2 if there is an error
            example     print a configuration that explains every key

            Examples:
              quloud config set holder.capacity 500 GB
              quloud config set limits.up "08:00-18:00 2 Mbit/s" "20 Mbit/s"
              quloud config get owner.replicas
              quloud config check
            """
    ) { arguments throws(UsageError) in
        switch try arguments.next("an action: get, set, unset, check or example") {
        case "get", "list", "show": return ConfigCommand.get(try arguments.nextIfAny("KEY"))
        case "set": return try setting(&arguments)
        case "unset": return ConfigCommand.set(try arguments.next("KEY"), nil)
        case "check": return ConfigCommand.check
        case "example": return ConfigCommand.example
        case let other: throw arguments.unknown(action: other)
        }
    }

    private static func setting(_ arguments: inout Arguments) throws(UsageError) -> ConfigCommand {
        let words = try [arguments.next("KEY")] + KeySettings.texts(arguments.rest())
        let pairs = words.map {
            $0.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        }
        if pairs.count > 1, pairs.allSatisfy({ $0.count == 2 }) {
            return .setSeveral(Dictionary(pairs.map { ($0[0], $0[1]) }) { $1 })
        }
        let values = Array(pairs[0].dropFirst() + words.dropFirst())
        guard !values.isEmpty else { throw UsageError("config set needs a VALUE", hint: arguments.helpHint) }
        return .set(pairs[0][0], values)
    }

    func run(_ session: Session) async throws {
        switch self {
        case .get(let name): try get(name, session)
        case .set(let name, let words): try await set([(name, words)], session)
        case .setSeveral(let pairs):
            try await set(pairs.sorted { $0.key < $1.key }.map { ($0.key, [$0.value]) }, session)
        case .check:
            let loaded = try session.existingNode()
            let report = ConfigurationCheckReport(loaded)
            try session.showConfigurationWarnings()
            try session.conclude(report, text: "\(report.file) is valid", nil)
        case .example:
            let text = ConfigurationTemplate.render()
            session.output.result(["example": .string(text)], text: text)
        }
    }

    private func get(_ name: String?, _ session: Session) throws {
        let configuration = try session.existingNode().configuration
        guard let name else {
            let all = ConfigurationKey.all.map { SettingReport($0, in: configuration) }
            let lines = zip(ConfigurationKey.all, all).map { "\($0.shown.path) = \($1.toml)" }
            return session.output.list(all, text: lines.joined(separator: "\n"))
        }
        let setting = SettingReport(try ConfigurationKey.find(name, among: ConfigurationKey.all), in: configuration)
        session.output.result(setting, data: setting.values.joined(separator: "\n"))
    }

    private func set(_ typed: [(name: String, words: [String]?)], _ session: Session) async throws {
        let changes = try typed.map { name, words in
            let key = try ConfigurationKey.find(name, among: ConfigurationKey.all)
            try requireStopped(toChange: key, session)
            return (key: key, toml: try words.map { try session.toml($0, for: key) })
        }
        let edited = try await session.edit { edit in
            for (key, toml) in changes { try edit.set(key, to: toml) }
        }
        for (key, _) in changes {
            if let variable = key.variable(in: session.environment) {
                session.output.warning("\(variable) is set, and overrides the file")
            }
            let setting = SettingReport(key, in: edited.configuration)
            try session.conclude(setting, text: "\(key.shown.path) = \(setting.toml); \(edited.effect)", nil)
        }
        if changes.contains(where: { $0.key.path == "holder.capacity" }) { await session.warnOfExcess(edited) }
    }

    /// A reload would leave the node's keys, or its peers' data, behind in the old folder.
    private func requireStopped(toChange key: ConfigurationKey, _ session: Session) throws(Failure) {
        guard ["node.data_dir", "holder.blob_dir"].contains(key.path),
            let old = try? session.existingNode().configuration, QuloudNode.isRunning(old)
        else { return }
        throw Failure(
            .usage, "cannot change \(key.path) while the daemon is running",
            hint: "stop the daemon, move the folder's contents, then run this command again")
    }
}
