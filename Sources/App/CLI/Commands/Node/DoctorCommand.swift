import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud doctor`: find what is wrong with this node.
struct DoctorCommand: Command {
    static let definition = CommandDefinition(
        name: "doctor", summary: "check configuration, keys, broker, disk and clock",
        options: [],
        help: """
            Usage: quloud doctor [options]

            Checks the configuration, the keys and other files that it refers to, the broker and its limits,
            the disk and its file system type, direct links to the members, and everything that `quloud status`
            checks. Suggests a fix for each problem.

            Exits with status 0 if all is well, 3 if something needs attention, and 4 if data is lost.

            Examples:
              quloud doctor
              quloud doctor --config /etc/quloud/node.toml
            """
    ) { _ throws(UsageError) in DoctorCommand() }
}

extension DoctorCommand {
    func run(_ session: Session) async throws {
        let findings = await findings(session)
        session.output.list(findings, text: findings.text)
        try session.conclude(findings.shortfall)
    }

    /// A configuration that cannot be read is a finding too, and then the only one.
    private func findings(_ session: Session) async -> [Finding] {
        do {
            let loaded = try session.existingNode()
            var findings = await QuloudNode.examine(loaded.configuration, configurationFile: loaded.file)
            for one in CommandExtensions.all {
                findings += await one.examine(loaded.configuration, after: findings, session)
            }
            let reported = await status(session, besides: findings)
            guard QuloudNode.isRescued(loaded.configuration) else { return findings + reported }
            // `findings` has the one reason why such a node has no broker and accepts no links.
            let others = reported.filter { $0.name != .brokerAway && ($0.subject != "links" || $0.severity == .good) }
            return findings + others
        } catch {
            let failure = Failure(explaining: error)
            return failure.messages.map { Finding(.attention, "configuration", $0, hint: failure.hint ?? "") }
        }
    }

    /// What the node itself can tell. If it cannot be asked, mostly something was found already that explains it.
    private func status(_ session: Session, besides findings: [Finding]) async -> [Finding] {
        do {
            let status = try await session.perform(StatusRequest(surveysLinks: true)).examined(.current)
            let tokens: [Finding] = status.owner?.repairTokens?.diagnosis(.current) ?? []
            let found = status.findings + (status.machine.hub?.diagnosis ?? []) + tokens
            guard status.isRunning, let links = status.machine.links else { return found }
            return found + links.diagnosis
        } catch {
            return findings.worst > .note ? [] : [Finding("node", Failure(explaining: error))]
        }
    }
}
