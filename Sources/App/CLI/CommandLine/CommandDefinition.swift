/// How a command is called, what it takes, and what its help says.
struct CommandDefinition: Sendable {
    let name: String
    /// One line for the list of commands.
    let summary: String
    /// Its own options, without the global ones.
    let options: [Option]
    /// Written by hand; the global options are added.
    let help: String
    let parse: @Sendable (inout Arguments) throws(UsageError) -> any Command
}
