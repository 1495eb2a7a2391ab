/// A page for each part of the recovery words, to be given to different people.
package struct KeyPartSheets: Sendable {
    private let parts: [[String]]
    private let needed: Int
    private let host: String
    private let date: String
    private let instructions: RecoveryInstructions

    /// - Parameter needed: how many parts bring the words back.
    package init(parts: [[String]], needed: Int, host: String, date: String, instructions: RecoveryInstructions) {
        self.instructions = instructions
        (self.parts, self.needed, self.host, self.date) = (parts, needed, host, date)
    }

    /// - Returns: `nil` when the words cannot be shown as a code.
    package var html: String? {
        var pages = ""
        for (index, words) in parts.enumerated() {
            guard let code = QRCode(words.joined(separator: " ")) else { return nil }
            pages += page(index + 1, words, code)
        }
        return Paper.document(title: "Parts of the recovery words", pages)
    }

    private func page(_ number: Int, _ words: [String], _ code: QRCode) -> String {
        """
        <section><h1>Quloud recovery words, part \(number) of \(parts.count)</h1>
        \(code.svg)
        <p>This is a part of the key to the backups of <b>\(Paper.escaped(host))</b>, as of \(Paper.escaped(date)). Alone it opens nothing.
        Any \(needed) of the \(parts.count) parts together open everything: keep this one where the others are not.</p>
        \(Paper.list(words))
        <h2>When the backups are needed</h2>
        <p>Bring \(needed) of these pages together at a machine with quloud, and run<br><code>quloud key join</code><br>It asks for the words of each
        page, and shows the 24 recovery words.</p>
        \(instructions.html)</section>

        """
    }
}
