import QuloudCore

/// The systemd unit that mounts one file system whenever it is plugged in. Pure.
///
/// Root reads the unit, so nothing from the disk goes into it but a UUID of hexadecimal digits and dashes. It is wanted
/// by its device and bound to it. There is no automount, with which any look at the folder would mount an ejected disk.
package struct DiskMount: Sendable, Equatable {
    let uuid: String

    /// By the type that blkid reports, the types for `mount`, best first.
    static let drivers = [
        "ext4": ["ext4"], "ext3": ["ext3"], "ext2": ["ext2"], "xfs": ["xfs"], "btrfs": ["btrfs"], "f2fs": ["f2fs"],
        "exfat": ["exfat", "exfat-fuse"], "ntfs": ["ntfs-3g", "ntfs3"], "vfat": ["vfat"],
    ]
    /// These give every file the owner and the mode of the mount.
    static let ownerless: Set = ["exfat", "exfat-fuse", "ntfs", "ntfs-3g", "ntfs3", "vfat", "fuseblk"]
    private static let storeKey = "X-Store="

    init?(uuid: String) {
        let isPlain = uuid.utf8.allSatisfy("0123456789abcdefABCDEF-".utf8.contains)
        guard isPlain, (4...64).contains(uuid.utf8.count) else { return nil }
        self.uuid = uuid
    }

    /// nil unless it is the mount point of such a unit.
    init?(place: String) {
        let prefix = DiskVolume.mountPoint(ofUUID: "")
        guard place.hasPrefix(prefix) else { return nil }
        self.init(uuid: String(place.dropFirst(prefix.count)))
    }

    init?(unitName: String) {
        guard unitName.hasSuffix(".mount") else { return nil }
        self.init(place: "/" + unitName.dropLast(6).replacing("-", with: "/").replacing("\\x2d", with: "-"))
    }

    package var place: String { DiskVolume.mountPoint(ofUUID: uuid) }
    var unitName: String { Self.escaped(place) + ".mount" }
    /// The file that `quloud-eject@.path` waits for. Its content is never read.
    var ejectRequest: String { "/run/quloud/eject-\(uuid)" }
    private var device: String { "/dev/disk/by-uuid/\(uuid)" }

    /// - Parameter store: a name that `OwnStore.isName` accepts.
    func unit(for store: String, driver: String, user: UInt32, group: UInt32) -> String {
        let deviceUnit = Self.escaped(device) + ".device"
        // exfat-fuse ignores `noexec`, so no file gets the right to be executed.
        let owner = Self.ownerless.contains(driver) ? ",uid=\(user),gid=\(group),dmask=077,fmask=177" : ""
        return """
            # `quloud stores add` wrote this file, and `quloud stores remove` deletes it.
            [Unit]
            Description=Quloud backup disk \(uuid)
            Documentation=man:quloud(1)
            BindsTo=\(deviceUnit)
            After=\(deviceUnit)
            Before=quloud.service
            Wants=quloud-eject@\(uuid).path
            \(Self.storeKey)\(store)

            [Mount]
            What=\(device)
            Where=\(place)
            Type=\(driver)
            Options=nosuid,nodev,noexec,noatime,nofail\(owner)

            [Install]
            WantedBy=\(deviceUnit)

            """
    }

    /// The name that `stores add` was given.
    static func store(inUnit text: String) -> String? {
        let name = text.split(separator: "\n").first { $0.hasPrefix(storeKey) }?.dropFirst(storeKey.count)
        return name.map(String.init).flatMap { OwnStore.isName($0) ? $0 : nil }
    }

    /// As `systemd-escape --path`, for paths of letters, digits and dashes.
    private static func escaped(_ path: String) -> String {
        String(path.dropFirst()).replacing("-", with: "\\x2d").replacing("/", with: "-")
    }
}
