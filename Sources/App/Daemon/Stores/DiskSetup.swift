import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudSystem

/// Root's part of `stores add` for a device: has systemd mount it now, and whenever it is plugged in. Formats nothing.
package struct DiskSetup: Sendable {
    package let mount: DiskMount
    private let device: DiskInventory.Device
    private let store: String
    /// The unit as it was; nil if there was none.
    private let formerUnit: [UInt8]?

    /// The packages with the drivers that a kernel may lack.
    private static let packages = ["exfat": "exfat-fuse", "ntfs": "ntfs-3g"]

    /// Whether a place on the command line means a device, and not a folder.
    package static func isDevice(_ path: String) -> Bool {
        guard DiskInventory.name(ofDevice: path) == nil else { return true }
        // A disk that is not plugged in, but not a folder in /dev/shm.
        return path.hasPrefix("/dev/") && !path.hasPrefix("/dev/shm/") && !FileAccess.exists(path + "/.")
    }

    /// Changes nothing, and throws if the device is not fit.
    package init(device path: String, store: String) throws(Failure) {
        let inventory = DiskInventory.read()
        guard let named = DiskInventory.name(ofDevice: path).flatMap({ inventory[$0] }) else {
            throw Failure(.notFound, "there is no disk at \(path)", hint: "plug it in; `lsblk --fs` lists the disks")
        }
        guard DiskMount.isAvailable else {
            throw Failure(
                .usage, "only the Quloud service under systemd can have a disk mounted",
                hint: "mount it yourself, and run `\(MountRule.command(store, "FOLDER"))`")
        }
        (device, mount) = try MountRule(inventory).choose(named, for: store)
        (self.store, formerUnit) = (store, mount.content)
    }

    /// Tries each driver for the file system. If none mounts it, nothing is left behind.
    package func install() async throws {
        let (user, group) = try Self.serviceAccount()
        try requireOwnMountPoint()
        if let formerUnit, mount.isMounted, mount.store == store { return try await mount.install(formerUnit) }
        // The kernel's drivers are modules, which only an attempt finds.
        let drivers = DiskMount.drivers[device.fileSystem, default: []].filter { driver in
            !driver.contains("-") || ["/sbin", "/usr/sbin"].contains { FileAccess.exists("\($0)/mount.\(driver)") }
        }
        var problem = ""
        for driver in drivers {
            let unit = mount.unit(for: store, driver: driver, user: user, group: group)
            do { return try await mount.install(Array(unit.utf8)) } catch {
                problem = Failure(explaining: error).message
            }
        }
        await undo()
        let driver = Self.packages[device.fileSystem].map { "; if the driver is missing, install the package \($0)" }
        throw Failure(
            .failed, "cannot mount \(device.path): \(problem)",
            hint: "`sudo journalctl --unit \(Wording.argument(mount.unitName))` has the reason\(driver ?? "")")
    }

    /// Takes `install` back, also in a task that was cancelled.
    package func undo() async {
        await Task {
            guard let formerUnit else { return try? await mount.remove() }
            return try? await mount.enable(formerUnit)
        }.value
    }

    /// Gives a store from another machine to this one's service, so that it can go on writing after a recovery.
    /// - Returns: whether the disk has a store.
    package func handOverStore() async throws -> Bool {
        let folder = "\(mount.place)/\(DiskMedium.folderName)"
        guard FileAccess.exists(folder) else { return false }
        let (user, group) = try Self.serviceAccount()
        try await FolderOwnership.give(folder, to: user, group: group)
        return true
    }

    private static func serviceAccount() throws(Failure) -> (user: UInt32, group: UInt32) {
        var status = stat()
        guard stat(ConfigurationPaths.machineDataDirectory, &status) == 0 else {
            throw Failure(
                .notFound, "\(ConfigurationPaths.machineDataDirectory) does not exist", hint: "install Quloud again")
        }
        return (status.st_uid, status.st_gid)
    }

    /// Another user could replace the mount point with a link.
    private func requireOwnMountPoint() throws(Failure) {
        var status = stat()
        guard lstat("/mnt", &status) == 0,
            status.st_mode & S_IFMT != S_IFDIR || status.st_uid != 0 || status.st_mode & 0o022 != 0
        else { return }
        throw Failure(
            .failed, "/mnt is a link, or others than root may write to it, so no disk is mounted there",
            hint: "mount the disk yourself, and run `\(MountRule.command(store, "FOLDER"))`")
    }
}
