import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud accept`: confirms that the source of a backup is meant to be as it is.
enum AcceptCommand {
    static let definition = CommandDefinition(
        name: "accept", summary: "confirm a change at the source, and end its warnings and holds",
        options: [],
        help: """
            Usage: quloud accept SET [options]

            When unusually much content vanishes from a backup, retention holds the last snapshot that had it
            for 90 days. If the cause looks like an accident, such as an unmounted disk, a failed dump or files
            that were all replaced at once, `quloud status` also reports it, and the snapshot is kept until the
            files are back.

            This command ends those warnings and releases the held snapshots. For a backup without a schedule
            that is overdue or has failed, it confirms that you no longer run it. After a recovery in which
            newer snapshots arrived late, it lets you back up the files as they are, without restoring those.

            For a backup without a set, give the absolute path of one of its folders.

            Examples:
              quloud accept photos
              quloud accept /home/ada/Downloads
            """
    ) { arguments throws(UsageError) in
        OperationCommand(AcceptRequest(try arguments.next("SET")), result: { $0.text(.current) })
    }
}
