import Glibc
import QuloudCore
import QuloudDaemon
import QuloudMount
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud mount`: all snapshots as folders.
struct MountCommand: Command {
    var folder: RawText

    static let definition = CommandDefinition(
        name: "mount", summary: "show all snapshots as folders",
        options: [],
        help: """
            Usage: quloud mount FOLDER [options]

            Shows every snapshot below an empty folder, read-only and to you alone: a folder for each
            backup set, in it one for each snapshot by its time, and "latest". Content comes from
            holders when somebody reads it. Snapshots without a set are in "other". Entries look as
            they would after a restore, with their links, holes and extended attributes.

            A snapshot keeps its name while the folder is mounted. "latest" is a symbolic link that
            moves on after a backup: to copy many files of one snapshot, use the name it points to.

            Ends with Ctrl-C, or when somebody unmounts the folder.

            Examples:
              quloud mount ~/snapshots
              cp ~/snapshots/photos/latest/home/ada/Pictures/beach.jpg .
            """
    ) { arguments throws(UsageError) in MountCommand(folder: try arguments.nextPath("FOLDER")) }
}

extension MountCommand {
    /// The kernel shows a mount to whoever made it, and to nobody else.
    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        let folder = session.absolute(folder)
        let output = session.output
        let isEmpty = try? FileDescriptor.open(folder.bytes, O_RDONLY | O_DIRECTORY).names().isEmpty
        guard isEmpty != false else {
            throw Failure(
                .usage, "\(folder) is not empty: a mount would hide what is in it", hint: "make a new folder for it")
        }
        try await session.asking { node in
            let files = SnapshotFiles(node) { output.failure($0) }
            let mount: Mount
            do throws(Errno) { mount = try Mount(files, on: folder.bytes) } catch {
                throw Failure(
                    .failed, "cannot mount on \(folder): \(error.message)",
                    hint: "name an empty folder of yours; the Debian package fuse3 has what mounting needs")
            }
            output.note("the snapshots are in \(folder) until you press Ctrl-C or unmount it")
            await withTaskCancellationHandler {
                await mount.serve()
            } onCancel: {
                mount.end()
            }
        }
    }
}
