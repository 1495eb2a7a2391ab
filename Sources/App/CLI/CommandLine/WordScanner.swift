import QuloudConfiguration
import QuloudCore
import QuloudDaemon

/// The words of a command line, sorted into options and the rest.
struct ScannedWords {
    /// The values of each option by its name; "" for each time an option without a value was given.
    var options: [String: [RawText]] = [:]
    /// The names of the options as they came.
    var order: [String] = []
    var positionals: [RawText] = []

    /// Gives options that came under an alias their own names.
    mutating func resolveAliases(of known: [Option]) {
        for option in known {
            guard let alias = option.alias, let values = options.removeValue(forKey: alias) else { continue }
            options[option.name, default: []] += values
            order = order.map { $0 == alias ? option.name : $0 }
        }
    }
}

/// Tells options from other words. As options may stand before the command, it knows those of all commands; one name
/// means the same thing everywhere.
struct WordScanner {
    static let options = Option.global + CommandDefinition.all.flatMap(\.options).flatMap(\.spellings)

    private var result = ScannedWords()
    private var rest: ArraySlice<RawText>

    static func scan(_ words: [RawText]) throws(UsageError) -> ScannedWords {
        var scanner = WordScanner(rest: words[...])
        while let word = scanner.rest.popFirst() {
            if word == "--" {
                scanner.result.positionals += scanner.rest
                break
            } else if word.starts(with: "--") {
                try scanner.long(word)
            } else if word.starts(with: "-"), word != "-" {
                try scanner.short(word)
            } else {
                scanner.result.positionals.append(word)
            }
        }
        return scanner.result
    }

    private init(rest: ArraySlice<RawText>) { self.rest = rest }

    private var ownOptions: [Option] {
        result.positionals.first.flatMap { CommandDefinition.named($0.text) }?.options ?? []
    }

    private mutating func long(_ word: RawText) throws(UsageError) {
        let parts = word.bytes.dropFirst(2).split(
            separator: UInt8(ascii: "="), maxSplits: 1, omittingEmptySubsequences: false)
        let name = RawText(bytes: parts[0]).text
        // Before the command is known, a value that is a path for any command need not be UTF-8.
        let known = ownOptions + Self.options.filter(\.isRaw) + Self.options
        guard let option = known.first(where: { $0.name == name }) else {
            throw unknownOption("--\(name)")
        }
        try add(option, inline: parts.count > 1 ? RawText(bytes: parts[1]) : nil)
    }

    /// One or more letters; the value of the last may follow at once: `-cFILE`.
    private mutating func short(_ word: RawText) throws(UsageError) {
        var letters = word.bytes.dropFirst()
        while let letter = letters.first {
            // The command's own letters come first: -i is --include for restore, as in restic.
            guard let option = (ownOptions + Self.options).first(where: { $0.letter?.asciiValue == letter }) else {
                throw unknownOption("-\(String(decoding: letters, as: UTF8.self).prefix(1))")
            }
            letters = letters.dropFirst()
            guard option.value != nil else {
                try add(option, inline: nil)
                continue
            }
            if letters.first == UInt8(ascii: "=") { letters = letters.dropFirst() }
            return try add(option, inline: letters.isEmpty ? nil : RawText(bytes: letters))
        }
    }

    private mutating func add(_ option: Option, inline: RawText?) throws(UsageError) {
        var value: RawText = ""
        if let name = option.value {
            guard let given = inline ?? nextValue(), !given.bytes.isEmpty else {
                throw UsageError("--\(option.name) needs a value", hint: "use --\(option.name) \(name)")
            }
            guard option.isRaw || given.exactText != nil else {
                throw UsageError("--\(option.name): \(given) is not valid UTF-8", hint: "use --\(option.name) \(name)")
            }
            value = given
        } else if inline != nil {
            throw UsageError("--\(option.name) takes no value", hint: "use --\(option.name) without a value")
        }
        result.options[option.name, default: []].append(value)
        result.order.append(option.name)
    }

    /// The next word, unless it looks like an option. "-" alone stands for standard input.
    private mutating func nextValue() -> RawText? {
        guard let next = rest.first, next == "-" || !next.starts(with: "-") else { return nil }
        return rest.popFirst()
    }

    private func unknownOption(_ word: String) -> UsageError {
        guard let command = result.positionals.first.flatMap({ CommandDefinition.named($0.text) }) else {
            return Self.unknownOption(word, known: Self.options, command: nil)
        }
        return Self.unknownOption(word, known: command.options + Option.global, command: command.name)
    }

    static func unknownOption(_ word: String, known: [Option], command: String?) -> UsageError {
        let nearest =
            word.hasPrefix("--")
            ? Suggestion.nearest(to: String(word.dropFirst(2)), among: known.map(\.name)) : nil
        let topic = command.map { "quloud help \($0)" } ?? "quloud help"
        let isElsewhere = options.contains { "--\($0.name)" == word }
        let message = isElsewhere ? "\(command ?? "quloud") has no option \(word)" : "unknown option \(word)"
        return UsageError(
            message, hint: nearest.map { "did you mean --\($0)?" } ?? "run `\(topic)` to list the options")
    }
}
