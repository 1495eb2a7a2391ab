import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud key rotate --root`: new recovery words.
struct KeyRootCommand: Command {
    func run(_ session: Session) async throws {
        guard !session.options.json else {
            throw Failure(.usage, "recovery words are not given as JSON", hint: "leave out --json, on a terminal")
        }
        let configuration = try session.existingNode().configuration
        let copies = try await session.watching { reporter in
            try await QuloudNode.changeRoot(configuration, logger: reporter.logger(), emit: { reporter.show($0) }) {
                words in
                try await WordsTerminal.pool.run {
                    try WordsTerminal.explaining {
                        try Self.confirm(words, number: Int.random(in: 1...words.count), ask: { try Terminal.ask($0) })
                        {
                            try Terminal.show($0)
                        }
                    }
                }
            }
        }
        let vaults = try await session.perform(VaultsRequest()).map(\.name)
        let gaps = try await session.perform(StatusRequest()).machine.recoveryGaps ?? []
        let needsOldWords = gaps.contains { $0.kind == .brokerKey }
        session.output.text(
            needsOldWords
                ? Self.brokerKeyWarning
                : Self.outcome(copies: copies, quorum: configuration.owner.quorum, vaults: vaults))
    }

    private static let brokerKeyWarning = """
        The new words are in force, but they would not find your friends yet: the key of this machine's broker comes from
        its first words, and no friend has taken an encrypted copy of it. They are offline, or run an older quloud.
        Do NOT destroy the old words until "quloud status" no longer mentions recovery. Start the node. If this machine is
        lost before then, recover with the new words and add --old-words-file FILE.

        """

    static func outcome(copies: Int, quorum: Int, vaults: [String]) -> String {
        guard copies >= quorum else {
            return "The new words are in force, but \(HumanText.keepers(of: copies, quorum)).\n"
                + "Keep the old words as well until \"quloud status\" no longer mentions recovery. Start the holders and the node.\n"
        }
        return
            "The new words are in force, and \(HumanText.count(copies, "other node keeps", "other nodes keep")) what they lead to.\n"
            + "Destroy the old words. Anyone who has them can still read what was backed up until now. To end that as well, start the node and run\n"
            + vaults.map { "quloud key rotate \(RawText($0)) --reseal\n" }.joined()
            + "quloud prune\nIt ends when holders have deleted the old chunks, two to five weeks later.\n"
    }

    /// Until it returns nothing is changed.
    static func confirm(
        _ words: [String], number: Int, ask: (String) throws -> String, show: (String) throws -> Void
    ) throws {
        try show(
            "\nThese are the new recovery words. Write them down now, on paper, in this order.\n\n\(RecoveryWordsText.grid(words))\n"
        )
        for _ in 0..<3 {
            let typed = try ask("To go on, type word \(number): ").filter { !$0.isWhitespace }.lowercased()
            if typed == words[number - 1] { return }
        }
        throw Failure(
            .failed, "not confirmed: the old words stay valid", hint: "run it again when you have pen and paper")
    }
}
