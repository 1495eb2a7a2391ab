import QuloudPresentation
import QuloudSharing

/// What others may read.
struct SharesPart {
    let shares: [ShareReport]
    let time: TimeText

    var html: HTML? {
        guard !shares.isEmpty else { return nil }
        return """
            <section id="shares" aria-labelledby="shares-title"><h2 id="shares-title">Shares</h2>
            <table class="entries"><thead><tr><th scope="col">Recipient</th><th scope="col">Files</th>
            <th scope="col">Created</th><th scope="col">To end the share</th></tr></thead>
            <tbody>\(shares.map(row))</tbody></table></section>
            """
    }

    private func row(_ share: ShareReport) -> HTML {
        let size = "\(HumanText.number(Int(clamping: share.files))), \(HumanText.bytes(Int(clamping: share.bytes)))"
        return """
            <tr><td>\(share.recipient.isEmpty ? "anyone with the share code" : share.recipient)</td><td>\(size)</td>
            <td>\(time.words(share.madeAt))</td><td><code>quloud share end \(shortID(share.id))</code></td></tr>
            """
    }
}
