import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudMembership
import QuloudPresentation
import QuloudServices

struct TakeoverCommand: Command {
    /// Where members will reach this machine.
    var address: HostAndPort?
    var listen: String?
    var isForced = false

    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        let succession = try Succession(configuration)
        if !isForced {
            try await succession.requireSilentHost()
            if let other = await session.hubStatus()?.successors.first?.name {
                throw Failure(
                    .usage, "\(other) has taken over already",
                    hint: "run `quloud hub follow \(Wording.argument(other))`, or add --force to start another broker")
            }
        }
        var report = try await succession.takeOver(
            configuration, listen: listen ?? "0.0.0.0:\(address?.port ?? HostAndPort.brokerPort)",
            publicHost: address?.description
        ) { settings in
            do {
                _ = try await session.edit { try $0.set(settings) }
            } catch {
                if try session.existingNode().configuration.fabric.broker != .embedded { try succession.abandon() }
                throw error
            }
        }
        report.address = await session.hubStatus()?.hosts.first?.address
        var lines = [report.summary(host: "this node")]
        if report.address == nil { lines.append("Start the node to open the broker.") }
        if !report.members.isEmpty {
            lines += [
                "Next, on \(report.members.joined(separator: ", ")):",
                "  sudo quloud hub follow \(Wording.argument(report.host)) \(Wording.argument(report.address ?? "ADDRESS"))",
            ]
        }
        let text = try report.text(lines, session)
        session.output.result(report, text: text)
    }
}

struct FollowCommand: Command {
    var name: String
    var address: HostAndPort?
    var isForced = false

    func run(_ session: Session) async throws {
        let succession = try Succession(try session.existingNode().configuration)
        _ = try succession.successor(named: name)
        if !isForced { try await succession.requireSilentHost() }
        let heard = await session.hubStatus()?.successors.first { $0.name == name }?.addresses ?? []
        let typed = address.map { [$0.description] } ?? []
        guard !(typed + heard).isEmpty else {
            throw Failure(
                .notFound, "no direct link has brought word of a takeover by \(name)",
                hint: "give its broker's address: `quloud hub follow \(Wording.argument(name)) ADDRESS`")
        }
        let report = try await succession.follow(
            name, at: typed + heard.filter { !typed.contains($0) }, isForced: isForced
        ) { address in
            let broker = ConfigurationOverride(key: "fabric.broker", value: "tls://\(address)", flag: "follow")
            try ConfigurationEdit.set([broker], in: try session.existingFile())
        }
        try await session.reload()
        let text = try report.text([report.summary(host: report.host)], session)
        session.output.result(report, text: text)
    }
}

extension Session {
    /// nil unless the daemon is running and can tell.
    fileprivate func hubStatus() async -> HubStatus? {
        try? await QuloudNode.running(existingNode().configuration).perform(HubStatusRequest()) { _ in }
    }
}

extension SuccessionReport {
    fileprivate func summary(host: String) -> String {
        "\(host) is now the broker host\(address.map { ", at \($0)" } ?? ""); replicas on \(formerHost) no longer count"
    }

    fileprivate func text(_ lines: [String], _ session: Session) throws -> String {
        let configuration = try session.existingNode().configuration
        var lines = lines
        if configuration.owner.enabled {
            lines.append("The steps of a recovery have changed. Print them again with `quloud key show --paper FILE`.")
        }
        if !configuration.holder.store.isEmpty { lines.append("Save this node's keys and settings again.") }
        return lines.map(SafeText.line).joined(separator: "\n")
    }
}
