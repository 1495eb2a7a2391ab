import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud metrics`: the numbers of `quloud status` for Prometheus.
struct MetricsCommand: Command {
    static let definition = CommandDefinition(
        name: "metrics", summary: "print status metrics for Prometheus",
        options: [],
        help: """
            Usage: quloud metrics [options]

            Prints metrics in the Prometheus text format: the times of the last backups, audits and drills,
            what each holder stores, and current problems. docs/reference/events.md describes each metric.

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
        session.output.result(["metrics": text], data: text)
    }
}
