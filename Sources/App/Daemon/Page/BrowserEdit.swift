import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudPage
import QuloudSystem

/// Turns a change from the web UI into edits of the configuration file. It blocks.
struct BrowserEdit {
    let paths: ConfigurationPaths
    let directory: DataDirectory

    /// Where the token of a channel is kept.
    func secretFile(ofChannel name: String) -> String { directory.secretFile(ofChannel: name) }

    func make(_ change: SettingsChange, in edit: inout ConfigurationEdit) throws {
        let before = try edit.before(paths)
        switch change {
        case .values(let values):
            for (key, toml) in try BrowserKeys.toml(values, among: BrowserKeys.general) { try edit.set(key, to: toml) }
            guard values["holder.capacity"]?.isEmpty == false, before.holder.store.isEmpty else { return }
            let room = MachineDisks.room(at: directory.blobs(before.holder))
            try MachineDisks.requireCapacity(try edit.after(paths).holder.capacity, within: room?.total, "holds only")
        case .addSet(let name, let values):
            guard !before.backups.contains(where: { $0.name == name }) else {
                throw Failure(.usage, "a backup set named \(name) already exists", hint: "choose another name")
            }
            let toml = try BrowserKeys.toml(values, among: BrowserKeys.set)
            try requireUsable(values["paths"] ?? [])
            try edit.freeName(name, paths)
            edit.append(try section(name, toml, ConfigurationKey.backupKeys))
        case .editSet(let name, var values):
            let index = try index(of: name, among: before.backups.map(\.name), "backup set")
            if let newName = values.removeValue(forKey: "name") {
                try edit.renameSet(at: index, to: newName.joined(separator: " "), paths)
            }
            let toml = try BrowserKeys.toml(values, among: BrowserKeys.set)
            try requireUsable((values["paths"] ?? []).filter { !before.backups[index].paths.contains($0) })
            for (key, value) in toml { try edit.set(key, at: index, to: value) }
        case .removeSet(let name):
            try edit.remove(
                ConfigurationKey.backup, at: try index(of: name, among: before.backups.map(\.name), "backup set"))
        case .addChannel(let name, let values, let secret):
            guard !before.notifies.contains(where: { $0.title == name }) else {
                throw Failure(.usage, "a channel named \(name) already exists", hint: "choose another name")
            }
            var toml = try BrowserKeys.toml(values, among: BrowserKeys.channel)
            if secret != nil { toml.append(try secretSetting(ofChannel: name)) }
            edit.append(try section(name, toml, ConfigurationKey.notifyKeys))
        case .editChannel(let name, let values, let secret):
            let index = try index(of: name, among: before.notifies.map(\.title), "channel")
            var toml = try BrowserKeys.toml(values, among: BrowserKeys.channel)
            if secret != nil { toml.append(try secretSetting(ofChannel: name)) }
            for (key, value) in toml { try edit.set(key, at: index, to: value) }
            guard secret == nil else { return }
            try requireSameReceiver(before.notifies[index], try edit.after(paths).notifies[index])
        case .removeChannel(let name):
            try edit.remove(
                ConfigurationKey.notify, at: try index(of: name, among: before.notifies.map(\.title), "channel"))
        }
    }

    private func secretSetting(ofChannel name: String) throws(Failure) -> (key: ConfigurationKey, toml: String?) {
        let key = try ConfigurationKey.find("secret_file", among: ConfigurationKey.notifyKeys)
        return (key, TOMLText.quote(secretFile(ofChannel: name)))
    }

    /// A session must not be able to send a saved secret to a server of its choice, or over a line without TLS.
    private func requireSameReceiver(_ old: Configuration.Notify, _ new: Configuration.Notify) throws(Failure) {
        func receiver(_ channel: Configuration.Notify) -> [String] {
            [channel.smtp, "\(channel.smtpTLS)", channel.webhook, channel.ntfy, channel.gotify, channel.ping]
        }
        guard !old.secretFile.isEmpty, receiver(old) != receiver(new) else { return }
        throw Failure(
            .usage, "the saved secret of \(old.title) is not sent to another address",
            hint: "nothing was changed; enter the token or password again, or remove the channel and add a new one")
    }

    private func section(
        _ name: String, _ values: [(key: ConfigurationKey, toml: String?)], _ keys: [ConfigurationKey]
    ) throws(Failure) -> [(key: ConfigurationKey, toml: String)] {
        let key = try ConfigurationKey.find("name", among: keys)
        return [(key, try key.toml(from: [name]) { $0 })] + values.compactMap { key, toml in toml.map { (key, $0) } }
    }

    private func index(of name: String, among names: [String], _ kind: String) throws(Failure) -> Int {
        guard let index = names.firstIndex(of: name) else {
            throw Failure(.notFound, "there is no \(kind) named \(name)", hint: "reload the web UI")
        }
        return index
    }

    /// A backup of the data directory would hand out the keys without the password.
    private func requireUsable(_ folders: [String]) throws(Failure) {
        let own = MachineFolders.resolve(Array(directory.path.utf8))
        let names = [own] + MountViews().otherNames(of: own)
        for path in folders {
            guard FileAccess.exists(path) else {
                throw Failure(
                    .notFound, "\(path) does not exist, or is not accessible",
                    hint: "check the path, or mount its disk first")
            }
            let folder = MachineFolders.resolve(Array(path.utf8))
            guard !names.contains(where: folder.isAt(orBelow:)) else {
                throw Failure(
                    .usage, "\(path) belongs to the node, and cannot be backed up",
                    hint: "the recovery phrase brings the node's own data back")
            }
        }
    }
}
