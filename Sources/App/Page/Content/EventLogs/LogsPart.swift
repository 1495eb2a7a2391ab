import QuloudEventLogs
import QuloudPresentation

/// The event logs of the node, and what of them only its machine has.
struct LogsPart {
    let logs: [LogReport]
    let time: TimeText

    var html: HTML? {
        guard !logs.isEmpty else { return nil }
        return """
            <section id="logs" aria-labelledby="logs-title"><h2 id="logs-title">Event logs</h2>
            <table class="entries"><thead><tr><th scope="col">Name</th><th scope="col">Events</th>
            <th scope="col">Waiting for upload</th></tr></thead>
            <tbody>\(logs.map(row))</tbody></table></section>
            """
    }

    private func row(_ log: LogReport) -> HTML {
        let since = log.waitsSince.map { ", the oldest from \(time.words($0))" } ?? ""
        return """
            <tr><td>\(log.name)</td><td>\(HumanText.number(Int(log.events)))</td>
            <td>\(log.waiting == 0 ? "none" : HumanText.number(Int(log.waiting)) + since)</td></tr>
            """
    }
}
