import QuloudConfiguration
import QuloudPage
import QuloudPresentation
import QuloudSystem

extension SettingsReport {
    /// - Parameters:
    ///   - written: as the file has it.
    ///   - running: with the environment applied.
    init(_ written: Configuration, running: Configuration, environment: [String: String]) {
        self.init()
        values = Self.values(BrowserKeys.general, in: running)
        overridden = BrowserKeys.general.filter { $0.key.variable(in: environment) != nil }.map(\.name)
        warnings = running.warnings.map(\.message)
        sets = written.backups.map { set in
            let one = Configuration(backup: set)
            let hasCommands = !(set.before + set.after).isEmpty
            return Section(name: set.name, values: Self.values(BrowserKeys.set, in: one), hasCommands: hasCommands)
        }
        channels = written.notifies.map { channel in
            let one = Configuration(notify: channel)
            return Section(
                name: channel.title, values: Self.values(BrowserKeys.channel, in: one),
                hasCommands: !channel.command.isEmpty)
        }
    }

    private static func values(
        _ keys: [(name: String, key: ConfigurationKey)], in configuration: Configuration
    ) -> SettingValues {
        Dictionary(
            uniqueKeysWithValues: keys.map { name, key in
                (name, SettingReport(key, in: configuration).values.filter { !$0.isEmpty })
            })
    }
}

extension PhraseReport {
    init(_ words: [String], of configuration: Configuration, in file: String) {
        self.init(words: words, host: configuration.node.shownName, instructions: .init(configuration, in: file))
    }
}

extension RecoveryInstructions {
    init(_ configuration: Configuration, in file: String) {
        self.init(
            QuloudNode.recoveryRoute(configuration), needsRoot: ConfigurationPaths.needsRoot(file),
            isService: file == ConfigurationPaths.machineFile && ServiceManager.isPresent,
            stores: configuration.stores.filter { !$0.isReadOnly }.compactMap(\.ownStore),
            withStrangers: configuration.storesBesideFriends)
    }
}
