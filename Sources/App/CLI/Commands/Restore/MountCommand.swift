import Glibc
import QuloudBrowsing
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
        name: "mount", summary: "mount all snapshots as a read-only file system",
        options: [],
        help: """
            Usage: quloud mount FOLDER [options]

            Mounts all snapshots on an empty folder, read-only and accessible only to you. Each backup set has
            a folder that contains its snapshots, named by time, and "latest". Snapshots without a set are in
            "other". Content is downloaded from holders when you read it. Files look as they would after a
            restore, including links, holes and extended attributes.

            A snapshot keeps its name while the folder is mounted. "latest" is a symbolic link that moves
            after each backup: to copy many files from one snapshot, use the name that it points to.

            The command runs until you press Ctrl-C or unmount the folder.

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
                .usage, "cannot mount on \(folder): the folder is not empty, and the mount would hide its contents",
                hint: "use an empty folder")
        }
        try await session.asking { node, emit in
            let files = SnapshotFiles(node, warn: emit) { output.failure($0) }
            let mount: Mount
            do throws(Errno) { mount = try Mount(files, on: folder.bytes) } catch {
                throw Failure(
                    .failed, "cannot mount on \(folder): \(error.message)",
                    hint: "use an empty folder that you own, and check that FUSE is installed (Debian package fuse3)")
            }
            output.note("snapshots are mounted on \(folder); press Ctrl-C or unmount the folder to stop")
            await withTaskCancellationHandler {
                await mount.serve()
            } onCancel: {
                mount.end()
            }
        }
    }
}
