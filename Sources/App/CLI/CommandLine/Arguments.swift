import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudServices

/// The options and positional arguments of one command, before they have types.
struct Arguments {
    /// The name of the command, for messages.
    let command: String
    private let options: [String: [RawText]]
    private var positionals: ArraySlice<RawText>

    init(command: String, options: [String: [RawText]], positionals: ArraySlice<RawText>) {
        self.command = command
        self.options = options
        self.positionals = positionals
    }

    func flag(_ name: String) -> Bool { options[name] != nil }

    func value(_ name: String) -> String? { options[name]?.first?.exactText }

    /// Of an option whose values may be any bytes.
    func values(_ name: String) -> [RawText] { options[name] ?? [] }

    func required(_ name: String, called value: String) throws(UsageError) -> RawText {
        guard let given = options[name]?.first else {
            throw UsageError("\(command) needs --\(name)", hint: "add --\(name) \(value)")
        }
        return given
    }

    /// The text of an option that stands for a key of the configuration, checked as that key is.
    func setting(_ name: String, for key: String) throws(UsageError) -> String? {
        guard let text = value(name) else { return nil }
        guard let key = ConfigurationKey.named(key) else { return text }
        do throws(ValueProblem) {
            // Callers convert these further, so they get the clean spelling.
            switch (key.kind, try key.value(of: text)) {
            case (.number, .number(let number)): return String(number)
            case (.choice, .text(let name)): return name
            default: return text
            }
        } catch {
            throw UsageError("--\(name): \(error.message)", hint: helpHint)
        }
    }

    func number(_ name: String, in range: ClosedRange<Int>) throws(UsageError) -> Int? {
        guard let text = value(name) else { return nil }
        guard let number = Int(text.stripped), range.contains(number) else {
            throw UsageError(
                "--\(name): \"\(text)\" is not a number from \(range.lowerBound) to \(range.upperBound)", hint: helpHint
            )
        }
        return number
    }

    /// Takes the next positional argument, which is a word of this program.
    mutating func next(_ name: String) throws(UsageError) -> String {
        let given = try nextPath(name)
        guard let text = given.exactText else {
            throw UsageError("\(command): expected \(name), but \(given) is not valid UTF-8", hint: helpHint)
        }
        return text
    }

    /// Takes the next positional argument, which may be any bytes.
    mutating func nextPath(_ name: String) throws(UsageError) -> RawText {
        guard let first = positionals.popFirst() else {
            throw UsageError("\(command) needs \(name)", hint: helpHint)
        }
        guard !first.bytes.isEmpty else {
            throw UsageError("\(command): expected \(name), but the argument is empty", hint: helpHint)
        }
        return first
    }

    /// Takes the next positional argument if there is one.
    mutating func nextIfAny(_ name: String) throws(UsageError) -> String? {
        positionals.isEmpty ? nil : try next(name)
    }

    mutating func nextPathIfAny(_ name: String) throws(UsageError) -> RawText? {
        positionals.isEmpty ? nil : try nextPath(name)
    }

    /// Takes all positional arguments that are left.
    mutating func paths(_ name: String) throws(UsageError) -> [RawText] {
        var rest: [RawText] = []
        while let argument = try nextPathIfAny(name) { rest.append(argument) }
        return rest
    }

    /// Takes all positional arguments that are left, including empty ones.
    mutating func rest() -> [RawText] {
        defer { positionals = [] }
        return Array(positionals)
    }

    /// Complains about what is left.
    func finish() throws(UsageError) {
        guard let first = positionals.first else { return }
        throw UsageError("\(command): unexpected argument \"\(first)\"", hint: helpHint)
    }

    var helpHint: String { "run `quloud help \(command)` for usage" }
}
