import CBuild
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
        session.output.result(json, text: summary + (session.options.verbosity > 0 ? details : ""))
    }

    /// nil for a build from outside a git checkout.
    private var commit: String? {
        let text = String(cString: quloud_commit())
        return text.isEmpty ? nil : text
    }

    private var summary: String {
        let read = ProgramVersion.formatsRead
        return """
            quloud \(Self.version), protocol \(Self.protocolVersion)
            commit \(commit ?? "unknown")
            writes format \(ProgramVersion.formatWritten), reads formats \(read.lowerBound) to \(read.upperBound); \
            quloud migrate imports format 1
            """
    }

    private var details: String {
        let databases = QuloudVersion.databases.map {
            "\($0.name) \($0.formats.map(String.init).joined(separator: ", "))"
        }
        let lines =
            [
                "features: " + NodeProfile.own.features.joined(separator: ", "),
                "databases: " + databases.joined(separator: "; "),
            ]
            + QuloudVersion.libraries.map { "\($0.library) \($0.version)" }
        return lines.map { "\n" + $0 }.joined()
    }

    private var json: JSONValue {
        func formats(read: [Int]) -> JSONValue {
            ["read": .array(read.map { .integer($0) }), "written": .integer(read.last ?? 0)]
        }
        return [
            "version": .string(Self.version), "commit": commit.map { .string($0) } ?? .null,
            "protocol": .string(Self.protocolVersion),
            "protocols": .array(ProgramVersion.protocols.map { .integer(Int($0)) }),
            "features": .array(NodeProfile.own.features.map { .string($0) }),
            "formats": formats(read: Array(ProgramVersion.formatsRead)),
            "databases": .object(QuloudVersion.databases.map { .init($0.name, formats(read: $0.formats)) }),
            "libraries": .object(QuloudVersion.libraries.map { .init($0.library, .string($0.version)) }),
        ]
    }

    static let definition = CommandDefinition(
        name: "version", summary: "show the version",
        options: [],
        help: """
            Usage: quloud version [options]

            Prints the program's version and commit, its protocol version, and the formats that it reads and
            writes. With --json or -v, also prints its features, database formats and library versions.

            Examples:
              quloud version
              quloud version --json
            """
    ) { _ throws(UsageError) in VersionCommand() }
}
