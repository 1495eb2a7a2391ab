import QuloudCore
import QuloudPresentation
import QuloudServices

/// `quloud stores`: lists the own disks and buckets, and parses the actions that change them.
enum StoresCommand {
    private static let settings = (StoreOptions.bucket + StoreOptions.own).map(\.name)

    static let definition = CommandDefinition(
        name: "stores", summary: "back up to your own disk, bucket or server",
        options: StoreOptions.bucket + StoreOptions.own + [
            Option("force"), Option("now"), Option("cancel"), Option("node-config", value: "FILE"),
        ],
        help: """
            Usage: quloud stores [list]
                   quloud stores add NAME DEVICE [options]
                   quloud stores add NAME FOLDER [options]
                   quloud stores add NAME s3://BUCKET/PREFIX --endpoint URL --credentials FILE [options]
                   quloud stores add NAME rclone:REMOTE:PATH [--credentials FILE] [options]
                   quloud stores edit NAME [options]
                   quloud stores eject NAME [--now]
                   quloud stores room NAME [CHOICE [SET]]
                   quloud stores replace OLD NEW
                   quloud stores replace OLD --cancel
                   quloud stores remove NAME [--force]
                   quloud stores convert NAME [--node-config FILE] [options]

            An own store is a disk, bucket or remote with a complete, encrypted replica of your backups, in
            addition to any holders. The recovery phrase and one store are enough for `quloud recover --from`.
            A disk may be unplugged, and catches up when it is mounted again. A remote is an SFTP server, a
            cloud drive or anything else that you set up with `rclone config`; the node copies its settings.

              add         create a store in FOLDER/quloud-store or in the bucket, or take up one of yours
                          that is already there. Run it again after a move, or to undo eject.
                          A DEVICE is mounted now and whenever it is plugged in, and is never formatted
              edit        change the options of a store, or replace its credentials
              eject       bring a disk up to date, close it, and unmount it if it was added as a DEVICE
              room        list what would make room in a store, and how much. Each choice is shown with
                          its command, which deletes for good
              replace     copy all of OLD to the store NEW, which takes its place and its options. OLD is
                          removed once NEW has been checked
              remove      stop using a store. Its data stays, and you can add it again
              convert     turn the store of a stopped quloud-bucket node into an own store, without
                          uploading it again

            Options:
              --off-site          the store would survive a fire here; for a disk, while it is unplugged
                                  (default for a bucket or remote outside the local network)
              --on-site           it would not
              --away-max DURATION
                                  how long a disk may be away before status raises an alarm (default: 7d)
              --read-only         only restore from it, as from a disk that a friend handed back
              --now               eject: do not let the disk catch up first
              --cancel            replace: stop, and keep both stores
              --force             remove: go on even if it has the only replica of some data

            Options for a bucket; a remote takes --credentials, --counts, --no-counts and --sample-percent:
            \(StoreOptions.bucketHelp)
              --counts            count it towards the replication factor: holders get one replica fewer
              --no-counts         keep its replica in addition to the holders' (default, except for convert)
              --lock-for DURATION
                                  keep every object under Object Lock for at least this long, so that an
                                  intruder on this machine cannot erase it. Nobody can lift these locks
              --sample-percent N  how much of the bucket checks may download in a month (default: 5)
              --node-config FILE  convert: the bucket node's configuration (default: /etc/quloud/bucket.toml)

            Examples:
              quloud stores add usb /dev/sdb1
              quloud stores add usb /mnt/usb
              quloud stores add cloud s3://backups/nas --endpoint https://s3.example --credentials key.txt
              quloud stores add box rclone:box:backups/nas
              quloud stores edit usb --off-site --away-max 30d
              quloud stores eject usb
              quloud stores room usb
              quloud stores replace usb big
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION") ?? "list"
        guard ["list", "add", "edit", "eject", "room", "replace", "remove", "convert"].contains(action) else {
            throw arguments.unknown(action: action)
        }
        try arguments.require(
            ["now": ["eject"], "force": ["remove"], "cancel": ["replace"], "node-config": ["convert"]], for: action)
        if ["list", "eject", "room", "replace", "remove"].contains(action) {
            try arguments.refuse(settings, with: action)
        }
        if action == "list" {
            return OperationCommand(
                StoresRequest(), list: { $0.text(.current) },
                orNote: "no own stores; run `quloud stores add NAME FOLDER` to add one")
        }
        let (name, options) = (try arguments.next("NAME"), try StoreOptions(arguments, isOwn: true))
        switch action {
        case "eject":
            let request = EjectStoreRequest(name, isImmediate: arguments.flag("now"))
            return OperationCommand(request, outcome: { $0.ejection(.current) })
        case "remove": return RemoveDiskCommand(removal: .init(name: name, isForced: arguments.flag("force")))
        case "room": return try MakeRoomCommand.parse(name, &arguments)
        case "replace":
            return ReplaceStoreCommand(
                old: name, new: arguments.flag("cancel") ? nil : try arguments.next("OLD and NEW"))
        case "add":
            return AddDiskCommand(name: name, place: try arguments.next("NAME and FOLDER"), options: options)
        case "convert":
            return AddStoreCommand(name: name, origin: .bucketNode(arguments.value("node-config")), options: options)
        default:
            guard !options.isEmpty else {
                throw UsageError("stores edit needs an option that says what to change", hint: arguments.helpHint)
            }
            return AddStoreCommand(name: name, origin: .known, options: options)
        }
    }
}
