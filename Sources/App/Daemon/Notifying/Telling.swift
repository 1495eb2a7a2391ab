import FoundationEssentials
import QuloudCore
import QuloudFiles
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// Tells whoever the configuration names, as long as the node runs with it.
struct Telling: Sendable {
    private let task: Task<Void, Never>

    /// The node is asked over its socket, as anybody would: one that does not answer is not well.
    init(_ configuration: Configuration, in directory: DataDirectory, _ hold: DirectoryHold, logger: Logger) {
        let (file, node) = (ToldFile(directory), RunningNode(socket: directory.controlSocket))
        let (hooks, host) = (configuration.notifies.map(Hook.init), configuration.node.shownName)
        task = Task {
            let notifier = Notifier(
                hooks, host: host, time: SystemTime(), entropy: SystemEntropy(), journal: hold.journal,
                logger: logger, board: hold.hooks, memories: await file.read()
            ) {
                let report = try await node.perform(StatusRequest()) { _ in }.examined(.current)
                return Notifier.Look(report.findings, undecided: report.undecided)
            } save: {
                await file.write($0)
            }
            await notifier.run()
        }
    }

    /// Returns once nothing is sent or written any more.
    func end() async {
        task.cancel()
        await task.value
    }
}

/// `told`: what was told to whom, and what is still to be.
private struct ToldFile: Sendable {
    private let path: String
    private let pool = BlockingPool(label: "quloud.told", width: 1)

    init(_ directory: DataDirectory) { path = directory.told }

    /// Without one, or with one that is damaged, everything is news: that is better than silence.
    func read() async -> Notifier.Memories {
        await pool.run { [path] in
            guard let bytes = try? AtomicFile.read(Array(path.utf8), sizeMax: 64 << 20) else { return [:] }
            return (try? JSONDecoder().decode(Notifier.Memories.self, from: Data(bytes))) ?? [:]
        }
    }

    /// On a full disk, of which somebody is to be told, the old one stays.
    func write(_ memories: @escaping @Sendable () -> Notifier.Memories) async {
        await pool.run { [path] in
            guard let data = try? JSONEncoder().encode(memories()) else { return }
            try? AtomicFile.write(Array(data), to: Array(path.utf8), permissions: 0o600)
        }
    }
}

extension Hook {
    init(_ notify: Configuration.Notify) {
        let rule = TellRule(on: notify.on, after: notify.after, remind: notify.remind) ?? TellRule()
        let way = notify.ways.first ?? ("", "")
        let channel: any MessageChannel =
            switch way.name {
            case "command": CommandChannel(command: way.target)
            case "mail": MailChannel(address: way.target)
            default: WebChannel(.init(rawValue: way.name) ?? .webhook, to: way.target, secretFile: notify.secretFile)
            }
        self.init(
            name: notify.title, rule: rule, heartbeat: way.name == "ping" ? notify.every : nil, channel: channel)
    }
}
