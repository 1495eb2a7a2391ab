/// What `quloud init` made.
package struct NewNode: Encodable, Sendable {
    /// The path of the configuration file.
    package let configuration: String
    /// The path of the data directory.
    package let dataDirectory: String
    /// The 24 words of the recovery phrase; nil for a node without the owner role.
    package let words: [String]?

    /// The name of the broker host that invited this node; nil if the node did not join a network.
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
    ///   - start: What starts the node; nil if it starts by itself.
    ///   - recovery: What to do with the words.
    package func text(flag: String, start: String?, recovery: RecoveryInstructions = .init(.undecided)) -> String {
        var facts = Facts()
        facts.add("configuration", configuration)
        facts.add("data directory", dataDirectory)
        var next = Facts()
        next.add(
            "  \(start ?? "quloud status")", start == nil ? "check the node, which starts by itself" : "start the node")
        if words != nil, host == nil {
            next.add("  quloud stores add NAME FOLDER\(flag)", "use a disk, or invite a friend")
        }
        if words != nil { next.add("  quloud sets add NAME FOLDER\(flag)", "back up a folder every day") }
        let welcome = host.map { "joined \(SafeText.line($0)), which runs the broker\n\n" } ?? ""
        return welcome + facts.text + (words == nil ? "" : "\n" + advice + "\n" + recovery.text) + "\nNext:\n"
            + next.text
    }

    private var advice: String {
        """
        Your recovery phrase:

        \(grid)
        Write these 24 words on paper, in order, along with the steps below, and keep the paper away
        from this machine. If the machine is lost, the phrase is the only way to restore your backups.
        Anyone who has it can read everything you back up.
        To see it again, run `quloud key show` on this machine.

        """
    }
}
