/// A page for paper with everything that a recovery needs. It stands for itself: a browser fetches nothing to show it.
package struct RecoverySheet: Sendable {
    private let words: [String]
    private let instructions: RecoveryInstructions
    private let host: String
    private let date: String

    package init(words: [String], instructions: RecoveryInstructions, host: String, date: String) {
        self.words = words
        self.instructions = instructions
        self.host = host
        self.date = date
    }

    private static let warning =
        "Anyone who has it can read all your backups. Keep this sheet in a safe place, away from the machine."

    /// - Returns: `nil` when the words cannot be shown as a code.
    package var html: String? {
        guard let code = QRCode(words.joined(separator: " ")) else { return nil }
        return Paper.document(
            title: "Quloud recovery sheet",
            """
            <h1>Quloud recovery sheet</h1>
            \(code.svg)
            <p>This recovery phrase unlocks the backups of <b>\(Paper.escaped(host))</b>, as of \(Paper.escaped(date)).
            \(Self.warning)</p>
            \(Paper.list(words))
            <h2>To recover the backups</h2>
            \(instructions.html)<p>Instead of typing the phrase, you can scan the QR code, save its text to a file
            and add --words-file FILE to the command.</p>
            """)
    }

    /// The same as plain text, without the code.
    package var text: String {
        """
        Quloud recovery sheet

        This recovery phrase unlocks the backups of \(SafeText.line(host)), as of \(date).
        \(Self.warning)

        \(RecoveryWordsText.grid(words))
        \(instructions.text)
        """
    }
}
