/// An option that a command takes.
struct Option: Sendable, Equatable {
    /// Without the dashes.
    let name: String
    /// The letter of its short form.
    let letter: Character?
    /// What its value is called in the help; nil when it takes none.
    let value: String?
    let isRepeatable: Bool
    /// Its value is a path or a pattern, and need not be UTF-8.
    let isRaw: Bool
    /// Another name, such as the one that restic uses. It must take a value if an option of that name does elsewhere.
    let alias: String?

    init(
        _ name: String, letter: Character? = nil, value: String? = nil, isRepeatable: Bool = false, isRaw: Bool = false,
        alias: String? = nil
    ) {
        self.alias = alias
        self.name = name
        self.letter = letter
        self.value = value
        self.isRepeatable = isRepeatable
        self.isRaw = isRaw
    }

    /// Itself, and its alias as an option of its own.
    var spellings: [Option] {
        [self] + (alias.map { [Option($0, value: value, isRepeatable: isRepeatable, isRaw: isRaw)] } ?? [])
    }

    /// Those that every command takes.
    static let global: [Option] = [
        Option("config", letter: "c", value: "FILE"),
        Option("json"),
        Option("quiet", letter: "q"),
        Option("progress", value: "json"),
        Option("verbose", letter: "v", isRepeatable: true),
        Option("help", letter: "h"),
        Option("version"),
    ]
}
