import Foundation
import QuloudRuntime
import QuloudServices
import QuloudSystem
import QuloudTestKit

/// A broker host and a member, both with both roles. The host's settings are all in its file.
struct Pair {
    /// TOML values by `section.key`. The lists `backup` and `notify` have one entry each.
    typealias Settings = [String: String]

    let folder: TestFolder
    let host: Node
    let member: Node
    var settings: Settings

    /// The host's set `slow` is `documents`. It sends 20 kB a second, and notes each start in `starts`.
    static func with(megabytes: Int = 20, _ body: (Pair) async throws -> Void) async throws {
        let pair = try Pair(try TestFolder(), megabytes: megabytes)
        var outcome: Result<Void, any Error> = .success(())
        do {
            try await pair.start()
            try await body(pair)
        } catch { outcome = .failure(error) }
        await pair.member.stop()
        await pair.host.stop()
        try outcome.get()
    }

    private init(_ folder: TestFolder, megabytes: Int) throws {
        self.folder = folder
        host = Node("host", in: folder, [:])
        member = Node("member", in: folder, Broker.everywhere)
        let documents = try Documents(at: folder.path + "/documents", megabytes: megabytes)
        settings = [
            "node.data_dir": "'\(host.data)'", "node.name": "'host'", "broker.public_host": "'127.0.0.1'",
            "links.lan_discovery": "false", "holder.allow_unsafe_filesystem": "true", "holder.reserve_free": "'1 MiB'",
            "holder.grant": "'1 GiB'", "owner.quorum": "1", "page.listen": "'127.0.0.1:0'",
            "backup.name": "'slow'", "backup.paths": "['\(documents.path)']", "backup.up": "'20 kB/s'",
            "backup.before": "'echo >> \(folder.path)/starts'",
            "notify.name": "'file'", "notify.command": "'cat >> \(folder.path)/told'", "notify.after": "'0s'",
        ]
    }

    private func start() async throws {
        try await host.make()
        try write(settings)
        try await host.start()
        let invitation = try await host.run("invite", "member", "--ticket", "--json").object(InviteReport.self)
        _ = try await member.make(with: ["join", invitation.address, invitation.code, "--quorum", "1"])
        try await member.start()
    }

    func write(_ settings: Settings) throws {
        // A backup set needs the owner role.
        let paths = settings.keys.filter { settings["owner.enabled"] != "false" || !$0.hasPrefix("backup.") }
        let sections = Dictionary(grouping: paths.sorted()) { String($0.prefix { $0 != "." }) }
        var text = ""
        for (section, paths) in sections.sorted(by: { $0.key < $1.key }) {
            text += ["backup", "notify", "store"].contains(section) ? "[[\(section)]]\n" : "[\(section)]\n"
            for path in paths { text += "\(path.dropFirst(section.count + 1)) = \(settings[path] ?? "")\n" }
        }
        try text.write(toFile: host.configuration, atomically: true, encoding: .utf8)
    }

    /// Reloads the host with its usual settings and these.
    func reload(_ changes: Settings = [:]) async throws -> Outcome {
        try write(settings.merging(changes) { $1 })
        return try await host.with(["QULOUD_NODE_DATA_DIR": host.data]).run("reload", "--json")
    }

    func text(of name: String) -> String {
        (try? String(contentsOfFile: folder.path + "/" + name, encoding: .utf8)) ?? ""
    }

    var starts: Int { text(of: "starts").count }

    func beginSlowBackup() async throws -> Running {
        let backup = try await host.begin("backup", "slow")
        try await eventually("the backup starts") { starts == 1 }
        return backup
    }
}

extension Node {
    func status() async throws -> StatusReport { try await run("status", "--json").object(StatusReport.self) }

    func operations() async throws -> [RunningOperation] {
        try await run("operations", "--json").lines(OperationReport.self).map(\.operation)
    }

    /// Runs a command that has to succeed.
    @discardableResult
    func must(_ arguments: String...) async throws -> Outcome {
        let outcome = try await run(arguments)
        guard outcome.exit == .code(0) else { throw Failure(outcome.description) }
        return outcome
    }
}
