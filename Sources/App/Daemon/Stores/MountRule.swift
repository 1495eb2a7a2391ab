import QuloudCore
import QuloudFiles

/// Decides which devices `stores add` may mount. Pure.
struct MountRule: Sendable {
    typealias Device = DiskInventory.Device

    let inventory: DiskInventory
    /// The disk with one of these is the system's own.
    private static let systemPoints: Set = [
        "/", "/boot", "/boot/efi", "/boot/firmware", "/efi", "/etc", "/home", "/usr", "/var", "/var/lib",
        "/var/lib/quloud",
    ]

    init(_ inventory: DiskInventory) { self.inventory = inventory }

    /// What to offer an owner: the file systems of other disks than the system's, and disks that have none.
    var offered: [Device] {
        inventory.devices.filter { device in
            guard device.isProbed, systemUse(of: device) == nil else { return false }
            if isSupported(device) { return true }
            let isVirtual = ["loop", "zram", "ram", "sr", "nbd"].contains(where: device.name.hasPrefix)
            let isUnused = inventory.neighbours(of: device).allSatisfy { $0.fileSystem.isEmpty || $0.isFirmware }
            return device.disks == [device.name] && isUnused && !isVirtual
        }
    }

    /// The device to mount for the one that was named: itself, or the only file system on it.
    /// - Parameter store: the store's name, for the advice.
    func choose(_ named: Device, for store: String) throws(Failure) -> (device: Device, mount: DiskMount) {
        if let use = systemUse(of: named) {
            throw Failure(
                .usage, "\(named.path) is on a disk of the system (\(use)), and would be lost with it",
                hint: "plug in another disk; `lsblk --fs` lists the disks")
        }
        let device = try fileSystem(on: named, for: store)
        guard let uuid = device.volume.uuid, let mount = DiskMount(uuid: uuid) else {
            throw Failure(.usage, "the file system on \(device.path) has no usable UUID", hint: Self.byHand(store))
        }
        if let twin = inventory.devices(withUUID: uuid).first(where: { $0 != device }) {
            throw Failure(
                .usage, "\(device.path) and \(twin.path) have the same UUID, so they cannot be told apart",
                hint: "if one is a clone, unplug it; if they form one file system, " + Self.byHand(store))
        }
        if let point = device.mountPoints.first(where: { $0 != mount.place }) {
            throw Failure(
                .usage, "\(device.path) is already mounted on \(point)",
                hint: "if it is for backups only, run `sudo umount \(Wording.argument(point))`, delete its line in "
                    + "/etc/fstab if it has one, and run `\(Self.command(store, device.path))`")
        }
        return (device, mount)
    }

    static func command(_ store: String, _ place: String) -> String {
        "sudo quloud stores add \(Wording.argument(store)) \(Wording.argument(place))"
    }

    private func fileSystem(on named: Device, for store: String) throws(Failure) -> Device {
        guard named.isProbed else {
            throw Failure(
                .notFound, "udev knows nothing of \(named.path)",
                hint: "if it was plugged in just now, try again; without udev, " + Self.byHand(store))
        }
        if isSupported(named) { return named }
        let isWhole = named.disks == [named.name]
        let inner = isWhole ? inventory.neighbours(of: named).filter { $0 != named } : []
        let usable = inner.filter(isSupported)
        if usable.count == 1, let only = usable.first { return only }
        if let largest = usable.max(by: { $0.bytes < $1.bytes }) {
            throw Failure(
                .usage, "\(named.path) has several file systems: \(usable.map(\.path).joined(separator: ", "))",
                hint: "name one, as in `\(Self.command(store, largest.path))`")
        }
        let other = ([named] + inner).first { !$0.fileSystem.isEmpty && !$0.isFirmware }
        if let other, other.fileSystem == "crypto_LUKS" {
            throw Failure(
                .usage, "\(other.path) is encrypted",
                hint: "unlock it with /etc/crypttab or `cryptsetup open`, and name its device in /dev/mapper")
        }
        let erasing = "`sudo mkfs.ext4 \((inner.max { $0.bytes < $1.bytes } ?? named).path)` erases it and makes one"
        guard let other else {
            throw Failure(
                .usage, "\(named.path) has no file system for backups",
                hint: "check with `lsblk --fs` that it is the right disk; \(erasing)")
        }
        throw Failure(
            .usage, "\(other.path) contains \(other.fileSystem), which `stores add` does not mount",
            hint: "to keep what is on it, " + Self.byHand(store))
    }

    private func isSupported(_ device: Device) -> Bool {
        DiskMount.drivers[device.fileSystem] != nil && !device.isFirmware
    }

    /// What the system uses its disk for; nil if for nothing.
    private func systemUse(of device: Device) -> String? {
        // Only one device of a btrfs shows in the mount table.
        let members = inventory.neighbours(of: device).flatMap { one in
            one.fileSystem == "btrfs" ? one.volume.uuid.map(inventory.devices(withUUID:)) ?? [one] : [one]
        }
        let point = members.flatMap(\.mountPoints).filter(Self.systemPoints.contains).min()
        return point ?? (members.contains(where: \.isSwap) ? "swap" : nil)
    }

    private static func byHand(_ store: String) -> String {
        "mount it yourself, and run `\(command(store, "FOLDER"))`"
    }
}
