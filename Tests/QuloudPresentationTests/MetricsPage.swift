import QuloudPresentation

/// The last section of docs/reference/events.md, made from the table that the program works with.
enum MetricsPage {
    static var text: String {
        let rows = Metric.allCases.map { metric in
            let labels = metric.labels.map { "`\($0)`" }.joined(separator: ", ")
            return "| `\(metric.rawValue)` | \(metric.kind.rawValue) | \(labels) | \(metric.help) |"
        }
        return """
            ## Metrics

            `quloud metrics` prints these metrics in the Prometheus text format. Timestamps are seconds since
            1970-01-01 UTC. Compute ages as `time() - …`, which stays correct even if the metrics come from a file
            that is no longer updated. See [Monitoring](../monitoring.md) for recommended alerts and
            [grafana-dashboard.json](../grafana-dashboard.json) for a dashboard.

            | metric | type | labels | meaning |
            |---|---|---|---|
            \(rows.joined(separator: "\n"))

            """
    }
}
