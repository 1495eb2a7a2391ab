/// docs/reference/metrics.md, made from the table that the program works with.
package enum MetricsPage {
    package static var text: String {
        let rows = Metric.allCases.map { metric in
            let labels = metric.labels.map { "`\($0)`" }.joined(separator: ", ")
            return "| `\(metric.rawValue)` | \(metric.kind.rawValue) | \(labels) | \(metric.help) |"
        }
        return """
            # Metrics

            Made from the source: `QULOUD_WRITE_EXAMPLE=1 swift test --filter ReferenceTests` writes it anew.

            `quloud metrics` prints them in the text format of Prometheus. Points in time are seconds since 1970-01-01 UTC: an age is `time() - …`, and stays true when the numbers come from a file that
            nobody writes any more. [Monitoring](../guide/monitoring.md) has alerts that are worth it, and [grafana-dashboard.json](../grafana-dashboard.json) a dashboard.

            | metric | type | labels | meaning |
            |---|---|---|---|
            \(rows.joined(separator: "\n"))

            """
    }
}
