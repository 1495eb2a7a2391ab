import QuloudConfiguration
import QuloudDaemon
import QuloudPresentation
import QuloudRooms
import QuloudServices
import QuloudSystem

/// `quloud bfv`: the optional engine for homomorphic encryption.
enum BFVCommand: String, Command {
    case setup, check

    static let definition = CommandDefinition(
        name: "bfv", summary: "install and check the engine for tables and PIN challenges", options: [],
        help: """
            Usage: quloud bfv setup
                   quloud bfv check

            Encrypted tables, and rooms with a PIN, use the BFV scheme of Microsoft SEAL. It runs in a separate
            program. Backups and other rooms do not need it.

              setup       download TenSEAL from PyPI, pinned by its hash, into a virtual environment. Root
                          installs it for the whole machine, and other users into the node's data directory.
                          It needs the package python3-venv
              check       run the engine's self-test, decrypt each key's sample, and find each table's key

            Keys are made on first use, and backed up before they encrypt anything. Your recovery phrase
            brings them back.

            Examples:
              quloud bfv setup
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        guard let command = BFVCommand(rawValue: action) else { throw arguments.unknown(action: action) }
        return command
    }

    var worksAsNode: Bool { self == .check }

    func run(_ session: Session) async throws {
        guard self == .setup else {
            let report = try await session.perform(CheckBFVRequest()).get()
            return try session.conclude(report, text: report.text, nil)
        }
        let (folder, version) = try await RoomExtension.installEngine(for: configuration(session))
        try session.conclude(
            BFVSetupReport(folder: folder, engine: version), text: "installed \(version) in \(folder)", nil)
    }

    /// nil for the whole machine. Root never runs programs from a folder that the node's user can change.
    private func configuration(_ session: Session) throws -> Configuration? {
        if ProcessUser.isRoot {
            let configuration = try session.nodeToBe(overriding: []).configuration
            guard !configuration.bfv.folder.isEmpty else { return nil }
            try session.becomeUserOfNode()
        }
        return try session.existingNode().configuration
    }
}
