import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation

/// `quloud notify list`
struct ListChannelsCommand: Command {
    func run(_ session: Session) async throws {
        let channels = try session.existingNode().configuration.notifies.map(ConfiguredChannel.init)
        guard !channels.isEmpty else {
            return session.output.note("no notification channels; see `quloud help notify` to add one")
        }
        var table = Table([("name", .left), ("kind", .left), ("on", .left), ("target", .left)])
        for channel in channels {
            table.add([channel.name, channel.kind, channel.on.joined(separator: ", "), channel.target])
        }
        session.output.list(channels, text: table.text)
    }
}

/// `quloud notify add`
struct AddChannelCommand: Command {
    var name: String
    var settings: KeySettings

    func run(_ session: Session) async throws {
        let values = try settings.toml(for: ConfigurationKey.notifyKeys, session)
        let edited = try await session.edit { edit in
            guard try !edit.before(session.paths).notifies.contains(where: { $0.title == name }) else {
                throw UsageError(
                    "a channel named \(name) already exists", hint: "give the new one a name with --name NAME")
            }
            edit.append(values)
        }
        guard let added = edited.configuration.notifies.last else { return }
        let next = "run `quloud notify test \(Wording.argument(name))` to try it"
        try session.conclude(
            ConfiguredChannel(added), text: "added the channel \(name); \(edited.effect)\n\(next)", nil)
    }
}

/// `quloud notify remove`
struct RemoveChannelCommand: Command {
    var name: String

    func run(_ session: Session) async throws {
        var removed: ConfiguredChannel?
        let edited = try await session.edit { edit in
            let channels = try edit.before(session.paths).notifies
            guard let index = channels.firstIndex(where: { $0.title == name }) else {
                throw Failure(
                    .notFound, "there is no channel named \(name)", hint: "run `quloud notify` to list the channels")
            }
            removed = ConfiguredChannel(channels[index])
            try edit.remove(ConfigurationKey.notify, at: index)
        }
        try session.conclude(removed, text: "removed the channel \(name); \(edited.effect)", nil)
    }
}
