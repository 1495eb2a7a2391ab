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

    init(
        _ name: String, letter: Character? = nil, value: String? = nil, isRepeatable: Bool = false, isRaw: Bool = false
    ) {
        self.name = name
        self.letter = letter
        self.value = value
        self.isRepeatable = isRepeatable
        self.isRaw = isRaw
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
