import QuloudConfiguration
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
        name: "export", summary: "write backups to a disk that you carry to a holder",
        options: [],
        help: """
            Usage: quloud export FOLDER [PATH...] [options]

            Use this when uploading would take too long. Export backs up each PATH, which may also be the name
            of a backup set. It makes FOLDER on the disk a temporary holder, and writes to it every chunk that
            has too few replicas on holders. The disk contains only encrypted chunks. Take it to the holder and
            run `quloud import` there.

            Afterwards, `quloud status` shows the disk as an offline holder. Once [audit] grace has passed,
            your node looks for the chunks elsewhere and finds them on that holder.

            Export uploads only the snapshot list, and forgets no snapshots. The disk gets one replica of the
            data; the daemon uploads any further replicas that the replication factor requires. Exits with
            status 3 if some files or chunks were not written to the disk.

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
        let backups = backups(sets: configuration.backups.map(\.name), session)
        // A refusal must leave the disk as it is.
        _ = try await session.perform(ExportRequest(folder: nil, backups: backups))
        try await DiskNode(folder: folder.text).prepare(besides: configuration)
        let report = try await session.perform(ExportRequest(folder: folder, backups: backups))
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
        name: "import", summary: "import a member's exported backups from a disk",
        options: [],
        help: """
            Usage: quloud import FOLDER [options]

            Makes the daemon import the chunks that `quloud export` wrote to FOLDER, and store them for their
            owners as if they had been uploaded. If the import is interrupted, run it again to resume. The
            data stays on the disk; you can delete it afterwards.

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
