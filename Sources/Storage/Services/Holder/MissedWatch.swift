import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudRuntime
import QuloudSystem

/// Runs a command for every owner that wants to be missed and of whom nothing is heard: once for each absence.
package struct MissedWatch: Sendable {
    private let absences: Absences
    private let time: any TimeSource
    /// When this node began to listen.
    private let start: Duration
    private let command: String
    private let commands: any CommandRunner
    private let friends: FriendBook
    private let logger: Logger
    private static let pause: Duration = .seconds(600)
    private static let commandMax: Duration = .seconds(60)

    package init(
        _ absences: Absences, time: any TimeSource, since start: Duration, command: String, commands: any CommandRunner,
        friends: FriendBook, logger: Logger
    ) {
        (self.absences, self.time, self.start) = (absences, time, start)
        (self.command, self.commands) = (command, commands)
        (self.friends, self.logger) = (friends, logger)
    }

    /// Runs until cancelled.
    package func run() async {
        var told: Set<NodeID> = []
        while !Task.isCancelled {
            let now = time.now
            let missed = absences.missed(at: now, listeningFor: time.uptime - start)
            for (node, expected) in missed.sorted(by: { $0.key < $1.key }) where !told.contains(node) {
                await tell(node, silentFor: now.since(expected.lastHeard))
            }
            // Whoever is back may be missed again.
            told = Set(missed.keys)
            do { try await time.sleep(for: Self.pause) } catch { return }
        }
    }

    private func tell(_ node: NodeID, silentFor span: Duration) async {
        let name = friends.name(of: node) ?? node.short
        let variables = ["QULOUD_FRIEND": name, "QULOUD_SILENT_DAYS": "\(span.components.seconds / 86_400)"]
        do {
            let report = try await commands.run(command, variables: variables, timeout: Self.commandMax)
            guard report.hasFailed else { return }
            logger.tell(
                .missedCommandFailed, "the `when_missed` command for \(name) \(report.ending)",
                [.friend: .string(name), .output: .string(report.output)])
        } catch {
            logger.tell(
                .missedCommandFailed, "the `when_missed` command for \(name) could not be started",
                [.friend: .string(name), .error: .string("\(error)")])
        }
    }
}
