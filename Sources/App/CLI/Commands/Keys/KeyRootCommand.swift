import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud key rotate --root`: new recovery words.
struct KeyRootCommand: Command {
    func run(_ session: Session) async throws {
        try WordsTerminal.refuseJSON(for: "the recovery phrase", session)
        let configuration = try session.existingNode().configuration
        let copies = try await session.watching { reporter in
            try await QuloudNode.changeRoot(configuration, logger: reporter.logger(), emit: { reporter.show($0) }) {
                words in
                try await WordsTerminal.run {
                    try Self.confirm(words, number: Int.random(in: 1...words.count), ask: { try Terminal.ask($0) }) {
                        try Terminal.show($0)
                    }
                }
            }
        }
        let vaults = try await session.perform(VaultsRequest()).map(\.name)
        let status = try await session.perform(StatusRequest())
        let gaps = status.machine.recoveryGaps ?? []
        let waiting = (status.owner?.stores ?? []).filter(\.needsOldPhrase).map(\.name)
        let isAlone = status.owner?.isAlone == true
        let quorum = min(configuration.owner.quorum, status.owner?.quorum ?? .max)
        guard waiting.isEmpty else {
            return session.output.text(
                """
                The new recovery phrase is active, but \(Wording.subject(waiting)) still under the old one.
                Start the node, plug in and mount every disk, and keep the old phrase until `quloud status` stops
                warning about it.

                """)
        }
        let needsOldWords = gaps.contains { $0.kind == .brokerKey }
        session.output.text(
            needsOldWords
                ? Self.brokerKeyWarning
                : Self.outcome(copies: copies, quorum: isAlone ? 0 : quorum, vaults: vaults))
    }

    private static let brokerKeyWarning = """
        The new recovery phrase is active, but it is not yet enough to recover this machine. The broker's
        key derives from this machine's first phrase, and no holder has stored an encrypted replica of that
        key: your holders are offline or run an older version of Quloud.
        Start the node, and do NOT destroy the old phrase until `quloud status` stops warning about recovery.
        If you lose this machine before then, recover with the new phrase and add --old-words-file FILE.

        """

    static func outcome(copies: Int, quorum: Int, vaults: [String]) -> String {
        guard copies >= quorum else {
            let stored = copies == 0 ? "not stored on any holder yet" : "stored on only \(copies) of \(quorum) holders"
            return """
                The new recovery phrase is active, but its catalog head is \(stored).
                Start this node and its holders, and keep the old phrase until `quloud status` stops warning about
                recovery.

                """
        }
        let commands = vaults.map { "quloud key rotate \(Wording.argument(RawText($0).text)) --reseal\n" }.joined()
        return """
            The new recovery phrase is active, and its catalog head is stored \
            \(quorum == 0 ? "in every store" : "on " + HumanText.count(copies, "holder")).
            Destroy the old phrase. Anyone who has it can still read your existing backups. To prevent that,
            start the node and run:
            \(commands)quloud prune
            The old phrase becomes useless once holders have deleted the old chunks, two to five weeks later.
            Your contact card has changed too. Send the new one to everyone who shares with you or has entitled you.

            """
    }

    /// Until it returns nothing is changed.
    static func confirm(
        _ words: [String], number: Int, ask: (String) throws -> String, show: (String) throws -> Void
    ) throws {
        try show(
            "\nThis is your new recovery phrase. Write it on paper now, in this order.\n\n"
                + "\(RecoveryWordsText.grid(words))\n")
        for _ in 0..<3 {
            let typed = try ask("To confirm, type word \(number): ").filter { !$0.isWhitespace }.lowercased()
            if typed == words[number - 1] { return }
        }
        throw Failure(
            .failed, "the new recovery phrase was not confirmed; the old one is still valid",
            hint: "run the command again, and write the new phrase down")
    }
}
