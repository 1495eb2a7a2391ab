import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudSystem

/// Where `quloud recover` gets the recovery words from. Reading blocks: it belongs on a thread that may wait.
enum WordsInput {
    /// More than any 24 words with their numbers.
    private static let sizeMax = 64 << 10

    static func read(_ source: RecoverCommand.Words, _ session: Session) throws -> [String] {
        switch source {
        case .terminal:
            do {
                return try asking { try Terminal.ask($0) }
            } catch let error as TerminalError {
                throw Failure(
                    .failed, "cannot read the recovery phrase: \(error)",
                    hint: "use --words-file FILE instead, or --words-file - to read it from standard input")
            }
        case .file(let file):
            let path = String(decoding: session.absolute(RawText(file)).bytes, as: UTF8.self)
            let bytes = try BoundedFile.readSecret(path, sizeMax: sizeMax)
            return TypedWords.parse(TextFile.text(bytes))
        case .standardInput: return TypedWords.parse(try standardInput())
        }
    }

    /// Asks until there are so many words. Each line is checked at once, and a word that is not in the list asked for again.
    static func asking(
        for name: String = "recovery phrase", count: Int = TypedWords.count, _ ask: (String) throws -> String
    ) throws -> [String] {
        var entries: [TypedWords.Entry] = []
        while entries.count < count {
            entries += TypedWords.entries(in: try ask("\(name), starting at word \(entries.count + 1): "))
            while let (position, nearest) = TypedWords.unknown(in: entries.map(\.word)) {
                let guess = nearest.isEmpty ? "" : " (did you mean \(nearest.joined(separator: ", "))?)"
                let number = entries[position - 1].number ?? position
                let again = TypedWords.parse(
                    try ask("word \(number) is not in the word list\(guess); enter it again: "))
                if again.count == 1 { entries[position - 1].word = again[0] }
            }
        }
        return TypedWords.ordered(entries)
    }

    private static func standardInput() throws(Failure) -> String {
        do throws(Errno) {
            return TextFile.text(try FileDescriptor(dup(STDIN_FILENO)).readToEnd(sizeMax: sizeMax))
        } catch {
            throw Failure(
                .failed, "cannot read the recovery phrase from standard input: \(error.message)",
                hint: "use --words-file FILE to read it from a file")
        }
    }
}
