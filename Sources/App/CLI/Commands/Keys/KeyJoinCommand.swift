import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudSystem

/// `quloud key join`: the recovery words, from parts of them. Needs no node.
struct KeyJoinCommand: Command {
    /// With a part in each; none to ask on the terminal.
    var files: [RawText] = []
    /// Where the words are written instead of being shown.
    var target: RawText?

    func run(_ session: Session) async throws {
        guard !session.options.json else {
            throw Failure(.usage, "the recovery phrase cannot be printed as JSON", hint: "omit --json")
        }
        try await WordsTerminal.run {
            let words = files.isEmpty ? try Self.asking { try Terminal.ask($0) } : try read(session)
            guard let target else {
                return try KeyShowCommand.show(words) { try Terminal.show($0) }
            }
            try QuloudNode.writeSecret(words.joined(separator: " ") + "\n", to: session.absolute(target))
            session.output.note(
                "wrote the recovery phrase to \(target); "
                    + "run `quloud recover --words-file \(Wording.argument(target.text))`, then delete the file")
        }
    }

    private func read(_ session: Session) throws -> [String] {
        var joining = KeyParts.Joining()
        for file in files {
            let part = try WordsInput.read(.file(String(decoding: file.bytes, as: UTF8.self)), session)
            do {
                if let words = try joining.add(part) { return words }
            } catch { throw Failure(error.kind, "\(file): \(error.message)", hint: error.hint) }
        }
        let missing = HumanText.count(joining.missing ?? 0, "more recovery share is", "more recovery shares are")
        throw Failure(
            .failed, "cannot rebuild the recovery phrase: \(missing) needed", hint: "pass one file for each share")
    }

    /// Asks for one part after another until they are enough.
    static func asking(_ ask: (String) throws -> String) throws -> [String] {
        var joining = KeyParts.Joining()
        var number = 1
        while true {
            let part = try WordsInput.asking(for: "recovery share \(number)", count: KeyParts.wordCount, ask)
            do {
                if let words = try joining.add(part) { return words }
                number += 1
            } catch { _ = try ask("\(error.message). Press Enter to try again: ") }
        }
    }
}
