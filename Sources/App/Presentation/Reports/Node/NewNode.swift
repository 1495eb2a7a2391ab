/// What `quloud init` made.
package struct NewNode: Encodable, Sendable {
    /// The file.
    package let configuration: String
    package let dataDirectory: String
    /// nil for a node without the owner role.
    package let words: [String]?

    /// What the node that let this one in is called; nil for one that did not join anybody.
    package let host: String?

    package init(configuration: String, dataDirectory: String, words: [String]?, host: String? = nil) {
        self.host = host
        self.configuration = configuration
        self.dataDirectory = dataDirectory
        self.words = words
    }

    /// The words alone; "" when there are none.
    package var grid: String { words.map(RecoveryWordsText.grid) ?? "" }

    /// - Parameters:
    ///   - flag: What the next commands need to find the configuration, or "".
    ///   - start: What starts the node.
    ///   - recovery: What to do with the words.
    package func text(flag: String, start: String, recovery: RecoveryInstructions = .init(.undecided)) -> String {
        var facts = Facts()
        facts.add("configuration", configuration)
        facts.add("data directory", dataDirectory)
        var next = Facts()
        next.add("  \(start)", "run the node")
        if words != nil { next.add("  quloud backup FOLDER\(flag)", "make the first backup") }
        let welcome = host.map { "joined \(SafeText.line($0)), which runs the broker\n\n" } ?? ""
        return welcome + facts.text + (words == nil ? "" : "\n" + advice + "\n" + recovery.text) + "\nNext:\n"
            + next.text
    }

    private var advice: String {
        """
        Your 24 recovery words:

        \(grid)
        Write them down on paper, in this order, with the steps below, and keep them away from this
        machine. With them you can bring back every backup; without them nobody can. Anyone who has
        them can read everything you back up.
        On this machine, "quloud key show" shows them again.

        """
    }
}
