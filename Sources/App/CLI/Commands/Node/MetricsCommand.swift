import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud metrics`: the numbers of `quloud status` for Prometheus.
struct MetricsCommand: Command {
    static let definition = CommandDefinition(
        name: "metrics", summary: "print the numbers of the status for Prometheus",
        options: [],
        help: """
            Usage: quloud metrics [options]

            Prints when backups, proofs and drills were last made, what is on which holder, and what is
            wrong, in the text format of Prometheus. docs/reference/metrics.md explains each number.

            Examples:
              quloud metrics
              quloud metrics > quloud.tmp && mv quloud.tmp /var/lib/prometheus/node-exporter/quloud.prom
            """
    ) { _ throws(UsageError) in MetricsCommand() }
}

extension MetricsCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(StatusRequest()).examined(.current)
        let text = report.metrics(version: QuloudVersion.text)
        session.output.result(["metrics": .string(text)], text: text)
    }
}
