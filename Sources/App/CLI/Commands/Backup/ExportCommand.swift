import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud export`: chunks onto a disk, for a machine that is too far away for the line.
struct ExportCommand: Command {
    var folder: RawText
    /// Backed up first; or names of sets.
    var paths: [RawText]

    static let definition = CommandDefinition(
        name: "export", summary: "fill a disk with chunks for another machine",
        options: [],
        help: """
            Usage: quloud export FOLDER [PATH...] [options]

            Makes a holder of its own in a folder on a disk, and has it take all chunks that are on too
            few other nodes; those of PATHs, which may be names of backup sets, are backed up first. Then
            carry the disk to the machine that is to keep them, and run "quloud import" there. The disk
            holds sealed chunks only. Once its holder has been silent for [audit] grace, your node looks
            for the chunks elsewhere, and finds them on that machine.

            Export uploads only the list of snapshots, and forgets none. The disk gets one copy of the
            data, and the running node uploads any further copies that the quorum asks for. Status counts
            the disk as offline afterwards. Exit status 3: some files or chunks are not on the disk.

            Examples:
              quloud export /media/disk ~/Pictures
              quloud export /media/disk
            """
    ) { arguments throws(UsageError) in
        ExportCommand(folder: try arguments.nextPath("FOLDER"), paths: try arguments.paths("PATH"))
    }
}

extension ExportCommand {
    func run(_ session: Session) async throws {
        let folder = session.absolute(folder)
        let configuration = try session.existingNode().configuration
        try await DiskNode(folder: folder.text).prepare(besides: configuration)
        let report = try await session.perform(
            ExportRequest(folder: folder, backups: backups(sets: configuration.backups.map(\.name), session)))
        for backup in report.backups { try session.conclude(backup, text: backup.text, nil) }
        session.output.text(report.text(folder: folder))
        try session.conclude(report.shortfall)
    }

    /// One for each set that is named, and one for all other paths.
    private func backups(sets: [String], _ session: Session) -> [BackupRequest] {
        let named = paths.compactMap(\.exactText).filter(sets.contains).map { BackupRequest(set: $0) }
        let others = paths.filter { path in !sets.contains { $0 == path.exactText } }
        guard !others.isEmpty else { return named }
        var request = BackupRequest(paths: others.map(session.absolute))
        request.inCopies = true
        return named + [request]
    }
}

/// `quloud import`: takes over what a disk has that was carried here.
struct ImportCommand: Command {
    var folder: RawText

    static let definition = CommandDefinition(
        name: "import", summary: "take over the chunks of a disk that was carried here",
        options: [],
        help: """
            Usage: quloud import FOLDER [options]

            The running node takes over the chunks that "quloud export" wrote into a folder on a disk, and
            keeps them for their owners as if they had come over the line. Run it again after an
            interruption: it goes on. What is on the disk stays there; delete it when you like.

            Examples:
              quloud import /media/disk
            """
    ) { arguments throws(UsageError) in ImportCommand(folder: try arguments.nextPath("FOLDER")) }
}

extension ImportCommand {
    func run(_ session: Session) async throws {
        let folder = session.absolute(folder)
        try await DiskNode(folder: folder.text).takeOwnership()
        let report = try await session.perform(ImportRequest(folder: folder))
        try session.conclude(report, text: report.text, report.shortfall)
    }
}
