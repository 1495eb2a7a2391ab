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
        return Paper.document(title: "Quloud recovery shares", pages)
    }

    private func page(_ number: Int, _ words: [String], _ code: QRCode) -> String {
        """
        <section><h1>Quloud recovery share \(number) of \(parts.count)</h1>
        \(code.svg)
        <p>This is one share of the recovery phrase for the backups of <b>\(Paper.escaped(host))</b>, as of
        \(Paper.escaped(date)). It unlocks nothing by itself. Any \(needed) of the \(parts.count) shares together
        unlock all the backups, so keep this one apart from the others.</p>
        \(Paper.list(words))
        <h2>To recover the backups</h2>
        <p>Take \(needed) of these pages to a machine with Quloud installed, and run<br><code>quloud key join</code><br>
        It asks for the words on each page, then shows the 24-word recovery phrase.</p>
        \(instructions.html)</section>

        """
    }
}
