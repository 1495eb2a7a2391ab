import Glibc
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
                    hint: "use --words-file FILE, or --words-file - to read it from standard input")
            }
        case .file(let file):
            let path = String(decoding: session.absolute(RawText(file)).bytes, as: UTF8.self)
            let bytes = try SmallFile.readSecret(path, sizeMax: sizeMax)
            return TypedWords.parse(String(decoding: bytes, as: UTF8.self))
        case .standardInput: return TypedWords.parse(try standardInput())
        }
    }

    /// Asks until there are so many words. Each line is checked at once, and a word that is not in the list asked for again.
    static func asking(
        for name: String = "recovery phrase", count: Int = TypedWords.count, _ ask: (String) throws -> String
    ) throws -> [String] {
        var words: [String] = []
        while words.count < count {
            words += TypedWords.parse(try ask("\(name), starting at word \(words.count + 1): "))
            while let (position, nearest) = TypedWords.unknown(in: words) {
                let guess = nearest.isEmpty ? "" : " (did you mean \(nearest.joined(separator: ", "))?)"
                let prompt = "word \(position) is not in the word list\(guess); enter it again: "
                let again = TypedWords.parse(try ask(prompt))
                if again.count == 1 { words[position - 1] = again[0] }
            }
        }
        return words
    }

    private static func standardInput() throws(Failure) -> String {
        do throws(Errno) {
            return String(decoding: try FileDescriptor(dup(STDIN_FILENO)).readToEnd(sizeMax: sizeMax), as: UTF8.self)
        } catch {
            throw Failure(
                .failed, "cannot read the recovery phrase from standard input: \(error.message)",
                hint: "use --words-file FILE to read it from a file")
        }
    }
}
