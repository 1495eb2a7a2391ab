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
        <p id="door" data-keep><span class="needs-script">To act and to see files, open this page with the address that \
        <code>quloud page</code> shows.</span></p></header>
        <p id="notice" role="status" aria-live="polite" data-keep></p>
        <main data-visitor="\(visitor.rawValue)">
        \(content)
        </main>
        <footer><p>Served by this node. The same as data: <a href="/api/v1/status">/api/v1/status</a></p></footer>
        </body>
        </html>

        """
    }

    /// For a person who came by a wrong way. Without style: that would be refused as well.
    static func refusal(_ reason: Failure) -> HTML {
        """
        <!DOCTYPE html>
        <html lang="en"><head><meta charset="utf-8"><meta name="color-scheme" content="light dark"><title>Quloud</title></head>
        <body><h1>\(reason.message.sentence)</h1><p>\((reason.hint ?? "").sentence)</p></body></html>

        """
    }

    /// For a listener that shows nothing to strangers.
    static var closed: HTML {
        html(
            title: "Quloud", tone: "note", for: .stranger,
            """
            <section id="now" class="note"><h1 id="headline">This page is for whoever runs the node.</h1>
            <p>On its machine, <code>quloud page</code> shows an address that lets you in.</p></section>
            """)
    }
}
