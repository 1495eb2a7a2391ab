import QuloudCore
import QuloudDatabases
import QuloudPresentation

/// The databases that backups have, those first that did not come back in a drill.
struct DatabasesPart {
    let databases: [DatabaseReport]
    let time: TimeText
    /// Browsers alone have dozens.
    private static let shownMax = 12

    var html: HTML? {
        guard !databases.isEmpty else { return nil }
        let ordered = databases.sorted {
            ($0.problem == nil ? 1 : 0, -$0.bytes) < ($1.problem == nil ? 1 : 0, -$1.bytes)
        }
        let others = databases.count - Self.shownMax
        let more: HTML? =
            others > 0
            ? "<p class=\"quiet\">Run <code>quloud database list</code> to see \(HumanText.number(others)) more.</p>"
            : nil
        return """
            <section id="databases" aria-labelledby="databases-title"><h2 id="databases-title">Databases</h2>
            <table class="entries"><thead><tr><th scope="col">Name</th><th scope="col">Size</th>
            <th scope="col">Backed up</th><th scope="col">Last drill</th></tr></thead>
            <tbody>\(ordered.prefix(Self.shownMax).map(row))</tbody></table>\(more)</section>
            """
    }

    private func row(_ database: DatabaseReport) -> HTML {
        let tried = time.words(database.drilledAt)
        let problem: HTML? = database.problem.map { "<br><span class=\"severity\">\($0)</span>" }
        return """
            <tr><td>\(database.path.text)\(problem)</td><td>\(HumanText.bytes(Int(database.bytes)))</td>
            <td>\(time.words(database.takenAt))</td><td>\(database.problem == nil ? tried : "failed \(tried)")</td></tr>
            """
    }
}
