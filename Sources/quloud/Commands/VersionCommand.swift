import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud version`
struct VersionCommand: Command {
    var worksAsNode: Bool { false }

    /// The version of the program, and the one of the protocol that it speaks.
    static let version = QuloudVersion.text
    static let protocolVersion = QuloudVersion.wire

    func run(_ session: Session) async throws {
        let libraries = QuloudVersion.libraries
        let fields = libraries.map { JSONValue.Field($0.library, .string($0.version)) }
        let details = libraries.map { "\n\($0.library) \($0.version)" }.joined()
        session.output.result(
            [
                "version": .string(Self.version), "protocol": .string(Self.protocolVersion),
                "libraries": .object(fields),
            ],
            text: "quloud \(Self.version), protocol \(Self.protocolVersion)"
                + (session.options.verbosity > 0 ? details : ""))
    }

    static let definition = CommandDefinition(
        name: "version", summary: "tell the version",
        options: [],
        help: """
            Usage: quloud version [options]

            Tells the version of the program and of the protocol that it speaks; with --json or -v also
            those of the libraries that it found.

            Examples:
              quloud version
              quloud version --json
            """
    ) { _ throws(UsageError) in VersionCommand() }
}
