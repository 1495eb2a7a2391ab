/// A page for paper with everything that a recovery needs. It stands for itself: a browser fetches nothing to show it.
package struct RecoverySheet: Sendable {
    private let words: [String]
    private let options: String
    private let host: String
    private let date: String

    /// - Parameter options: what `quloud recover` needs to reach the broker; empty when that is to be filled in by hand.
    package init(words: [String], options: String, host: String, date: String) {
        self.words = words
        self.options = options
        self.host = host
        self.date = date
    }

    /// - Returns: `nil` when the words cannot be shown as a code.
    package var html: String? {
        guard let code = QRCode(words.joined(separator: " ")) else { return nil }
        let items = words.map { "<li>\(Paper.escaped($0))</li>" }.joined()
        let call = Paper.escaped(options.isEmpty ? "--broker ______________________________" : options)
        return Paper.document(
            title: "Quloud recovery sheet",
            """
            <h1>Quloud recovery sheet</h1>
            \(code.svg)
            <p>These 24 words open the backups of <b>\(Paper.escaped(host))</b>, as of \(Paper.escaped(date)). Whoever has them can read everything.
            Keep this sheet away from the machine, and where you would keep a will.</p>
            <ol class="secret">\(items)</ol>
            <p>Password of the broker, and where its certificate is: ______________________________</p>
            <h2>When the machine is lost</h2>
            <p>Install quloud on another one, and run<br><code>quloud recover \(call)</code><br>It asks for the words; or scan the code
            into a file and add <code>--words-file FILE</code>. Then <code>quloud snapshots</code> and
            <code>quloud restore latest --to FOLDER</code>.</p>
            <p>Had a friend invited this machine? Ask for a new invitation, and run <code>quloud join ADDRESS CODE --recover</code> instead. Did
            friends come to this machine? Add <code>--listen 0.0.0.0:4222</code> in place of <code>--broker</code>, and invite them anew.</p>
            """)
    }
}
