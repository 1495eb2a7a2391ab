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
            title: "Files shared with you",
            """
            <h1>Files shared with you</h1>
            \(code.svg)
            <p>This 12-word share code unlocks \(Paper.escaped(what)) from the Quloud backups of
            <b>\(Paper.escaped(host))</b>, as of \(Paper.escaped(date)).
            Anyone who has the code can read the shared files, but nothing else.</p>
            \(Paper.list(words))
            <h2>To read the files</h2>
            <p>On a machine that has joined the same Quloud network, run<br><code>quloud open --to FOLDER</code><br>
            and enter the share code when asked. The files are restored to FOLDER. If the command finds nothing, either
            some of the machines that store the files are offline, or the owner has ended the share.</p>
            """)
    }
}
