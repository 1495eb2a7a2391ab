import QuloudCore

/// What is around the content of every page.
enum PageFrame {
    static func html(title: String, tone: String, for visitor: Visitor, _ content: HTML) -> HTML {
        """
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>\(title)</title>
        <link rel="icon" href="/icon-\(tone).svg" type="image/svg+xml">
        <link rel="stylesheet" href="/page.css">
        <script src="/page.js" defer></script>
        </head>
        <body>
        <header><a class="mark" href="/">Quloud</a>
        <p id="door" data-keep><span class="needs-script">To browse files and run backups, sign in with the link that \
        <code>quloud page</code> prints.</span></p></header>
        <p id="notice" role="status" aria-live="polite" data-keep></p>
        <main data-visitor="\(visitor.rawValue)">
        \(content)
        </main>
        <footer><p>Served by this node. Status as JSON: <a href="/api/v1/status">/api/v1/status</a></p></footer>
        </body>
        </html>

        """
    }

    /// For a person who came by a wrong way. Without style: that would be refused as well.
    static func refusal(_ reason: Failure) -> HTML {
        """
        <!DOCTYPE html>
        <html lang="en"><head><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>Quloud</title></head>
        <body><h1>\(reason.message.sentence.withCode)</h1><p>\((reason.hint ?? "").sentence.withCode)</p></body></html>

        """
    }

    /// For a listener that shows nothing to strangers.
    static var closed: HTML {
        html(
            title: "Quloud", tone: "note", for: .stranger,
            """
            <section id="now" class="note"><h1 id="headline">Sign in to see this node.</h1>
            <p>Run <code>quloud page</code> on the node's machine and open the link that it prints.</p></section>
            """)
    }
}
