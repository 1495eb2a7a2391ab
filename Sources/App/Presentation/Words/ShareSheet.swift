/// A page for paper that opens a share, for people who may never have heard of the program.
package struct ShareSheet: Sendable {
    private let words: [String]
    private let what: String
    private let host: String
    private let date: String

    /// - Parameters:
    ///   - what: it opens, in words.
    ///   - host: whose files they are.
    package init(words: [String], what: String, host: String, date: String) {
        (self.words, self.what, self.host, self.date) = (words, what, host, date)
    }

    /// - Returns: `nil` when the words cannot be shown as a code.
    package var html: String? {
        guard let code = QRCode(words.joined(separator: " ")) else { return nil }
        return Paper.document(
            title: "A key to some files",
            """
            <h1>A key to some files</h1>
            \(code.svg)
            <p>These 12 words open \(Paper.escaped(what)), from the backups of <b>\(Paper.escaped(host))</b>, as of \(Paper.escaped(date)).
            Whoever has them can read these files, and nothing else.</p>
            \(Paper.list(words))
            <h2>To read the files</h2>
            <p>On a machine where quloud is joined to the same friends, run<br><code>quloud open --to FOLDER</code><br>and type the words when it asks.
            The files come into the folder. Does it find nothing? Then some of the friends' machines are off, or the share was ended.</p>
            """)
    }
}
