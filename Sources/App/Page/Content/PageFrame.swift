import QuloudCore
import QuloudServices

/// The one HTML document. Its script draws the views; without a script it shows the headline and the findings.
enum PageFrame {
    static func html(_ state: OverviewState) -> HTML {
        let findings = state.status.findings.filter { $0.severity > .good }.map { finding -> HTML in
            "<li>\(finding.text.sentence.withCode) \(finding.hint.sentence.withCode)</li>"
        }
        return html("<h1>\(state.headline)</h1>\n<ul>\(findings)</ul>")
    }

    /// For a listener that shows nothing to strangers.
    static var closed: HTML { html("<h1>Sign in to see this node.</h1>") }

    /// The script waits for the node. A Refresh header would not do: it reloads no address that has a fragment.
    static func waiting(_ reason: Failure) -> HTML {
        html("<h1>\(reason.message.sentence)</h1>\n<p>\((reason.hint ?? "").sentence.withCode)</p>")
    }

    /// Addresses are relative, so that a reverse proxy can serve it below any path.
    private static func html(_ content: HTML) -> HTML {
        """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>Quloud</title>
        <link rel="icon" href="icon-note.svg" type="image/svg+xml">
        <link rel="stylesheet" href="page.css">
        <script src="page.js" type="module"></script>
        </head>
        <body>
        <main class="static">
        \(content)
        <noscript><p>The rest of the web UI needs JavaScript.</p></noscript>
        </main>
        </body>
        </html>

        """
    }

    /// For a person who came by a wrong way. Without style: that would be refused as well.
    static func refusal(_ reason: Failure) -> HTML {
        """
        <!DOCTYPE html>
        <html lang="en"><head><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>Quloud</title></head>
        <body><h1>\(reason.message.sentence)</h1><p>\((reason.hint ?? "").sentence.withCode)</p></body></html>

        """
    }
}

extension String {
    /// As messages are written, small and without an end, made a sentence. Commands stay as they are typed.
    fileprivate var sentence: String {
        guard let last, !hasPrefix("quloud ") else { return self }
        // A name such as nats-server stays as it is.
        let isWord = prefix { $0 != " " }.allSatisfy(\.isLetter)
        return (isWord ? prefix(1).uppercased() : String(prefix(1))) + dropFirst()
            + (last.isLetter || last.isNumber || last == ")" || last == "`" ? "." : "")
    }

    /// Escaped, with the commands that a message puts between backticks marked as code.
    fileprivate var withCode: HTML {
        let parts = split(separator: "`" as Character, omittingEmptySubsequences: false).map { String($0) }
        guard !parts.count.isMultiple(of: 2) else { return "\(self)" }
        let marked = parts.enumerated().map { index, part -> HTML in
            if index.isMultiple(of: 2) { return "\(part)" }
            return "<code>\(part)</code>"
        }
        return "\(marked)"
    }
}
