import QuloudCore
import QuloudOwner

/// Why an own store cannot be used, and what to do.
extension Failure {
    /// The hints of `BlobStoreError` are about a holder's volume.
    package init(ofStore error: any Error) {
        guard let error = error as? BlobStoreError else {
            self.init(explaining: error)
            return
        }
        let hint =
            switch error.cause {
            case .busy, .unresponsive, .unreachable:
                "check the disk, mount or service; a running node resumes by itself once it responds"
            case .unreadable: "check the disk or service; a running node keeps trying"
            case nil where error.kind == .full: "free some space there, or raise its cap or quota, and try again"
            case .refused, .readOnly, nil: "`quloud help stores` explains the settings of a store"
            }
        self.init(.failed, error.description, hint: error.remedy ?? hint)
    }

    init(_ error: any Error, of store: OwnStore) {
        guard let error = error as? BlobStoreError, error.cause == .refused else {
            self.init(ofStore: error)
            return
        }
        // A bucket also refuses for a wrong clock or a missing permission, and its message then names the remedy.
        let when = store.site.isBucket ? "if the key has changed" : "to give the node a corrected rclone.conf"
        let newKey =
            "\(when), run `sudo quloud stores edit \(Wording.argument(store.name)) --credentials FILE`"
        let newOwner = "run `\(store.addCommand)` to give it to the node's user"
        self.init(.failed, error.description, hint: store.site.isDisk ? newOwner : newKey)
    }

    static func unwritable(_ store: OwnStore, because obstacle: String) -> Failure {
        Failure(.failed, "cannot write to store \(store.name): \(obstacle)", hint: remedy(for: obstacle, of: store))
    }

    private static func remedy(for obstacle: String, of store: OwnStore) -> String {
        guard obstacle.hasSuffix(WriteObstacle.readOnlyMount) else {
            return "run `\(store.addCommand)` to give it to the node's user; mount exFAT and NTFS with `-o uid=quloud`"
        }
        let place = store.site.place
        let remount =
            "mount it read-write with `sudo mount -o remount,rw \"$(stat -c %m \(Wording.argument(place)))\"`; if the "
            + "kernel made it read-only after an error (see `dmesg`), unmount it and run fsck instead"
        // `ProtectHome` in the service's unit.
        guard let home = ["/home", "/root", "/run/user"].first(where: { (place + "/").hasPrefix($0 + "/") }) else {
            return remount
        }
        return "the service cannot write below \(home), so mount the disk elsewhere and run `stores add` again with "
            + "the same name; outside the service, \(remount)"
    }

    static func emptied(_ store: OwnStore, hasOther: Bool = false) -> Failure {
        let isTaken = hasOther && !store.site.isDisk
        let oldVersions = "if the bucket is versioned, a restore with --from and --as-of still reads it; "
        let again =
            "put it back if it was moved, or start it again with `\(store.addCommand)` and `sudo quloud backup --all`"
        return Failure(
            .notFound, "\(store.site.place) \(isTaken ? "contains another store" : "no longer contains the store")",
            hint: (store.site.isBucket ? oldVersions : "")
                + (isTaken
                    ? "to start again, remove the store and add one with a new \(store.site.isBucket ? "prefix" : "path")"
                    : again))
    }
}

extension OwnStore {
    fileprivate var addCommand: String {
        "sudo quloud stores add \(Wording.argument(name)) \(Wording.argument(site.place))"
    }
}

extension KnownStore {
    /// Why it cannot be read, unless it is just away.
    package var failure: Failure? { status.mayRead ? nil : status.cause }
}
