import QuloudCore
import QuloudFiles
import Testing

@testable import QuloudDaemon

@Suite struct MountRuleTests {
    private typealias Device = DiskInventory.Device

    private static func device(
        _ name: String, on disks: Set<String>? = nil, _ fileSystem: String = "", uuid: String = "",
        at points: String..., edit: (inout Device) -> Void = { _ in }
    ) -> Device {
        var device = Device(name, on: disks)
        (device.fileSystem, device.volume, device.mountPoints) = (fileSystem, DiskVolume(uuid: uuid), points)
        edit(&device)
        return device
    }

    private let rule = MountRule(
        DiskInventory([
            // The system on LVM, with a spare partition.
            device("sda"), device("sda1", on: ["sda"], "LVM2_member"),
            device("sda2", on: ["sda"], "ext4", uuid: "aa02"),
            device("dm-0", on: ["sda"], "ext4", uuid: "aa00", at: "/"),
            // As sold.
            device("sdb"), device("sdb1", on: ["sdb"], "vfat", uuid: "67E3-17ED") { $0.isFirmware = true },
            device("sdb2", on: ["sdb"], "exfat", uuid: "0B1E-77A0"),
            device("sdc"), device("sdd", "ext4", uuid: "dd00", at: "/media/ada/My Disk"),
            device("sde", "crypto_LUKS", uuid: "ee00"), device("sdf", "zfs_member", uuid: "1234"),
            device("sdg", "ext4", uuid: "c10e"), device("sdh", "ext4", uuid: "c10e"),
            device("sdi", "ext4", uuid: "../../etc"), device("sdj", "ext4", uuid: "1100", at: "/mnt/quloud-1100"),
            device("sdk"), device("sdk1", on: ["sdk"], "ext4", uuid: "2201"),
            device("sdk2", on: ["sdk"], "ntfs", uuid: "2202") { $0.bytes = 9 },
            device("sdl", "btrfs", uuid: "3300", at: "/home"), device("sdm", "btrfs", uuid: "3300"),
            device("sdn1", on: ["sdn"], "swap") { $0.isSwap = true }, device("sdn2", on: ["sdn"], "ext4", uuid: "4402"),
            device("sdo") { $0.isProbed = false }, device("loop0", "squashfs"), device("zram0"),
        ]))

    private func choose(_ name: String) throws -> String {
        try rule.choose(try #require(rule.inventory[name]), for: "usb").mount.place
    }

    @Test func aDiskStandsForItsOnlyFileSystem() throws {
        #expect(try choose("sdb2") == "/mnt/quloud-0B1E-77A0")
        #expect(try choose("sdb") == "/mnt/quloud-0B1E-77A0")
        #expect(try choose("sdj") == "/mnt/quloud-1100")
    }

    @Test(arguments: [
        ("sda", "disk of the system"), ("sda2", "disk of the system (/)"), ("dm-0", "disk of the system"),
        ("sdm", "disk of the system (/home)"), ("sdn2", "disk of the system (swap)"),
        ("sdb1", "no file system for backups"), ("sdc", "`sudo mkfs.ext4 /dev/sdc` erases it"),
        ("sdd", "`sudo umount '/media/ada/My Disk'`"), ("sde", "is encrypted"), ("sdf", "contains zfs_member"),
        ("sdg", "the same UUID"), ("sdi", "no usable UUID"), ("sdk", "`sudo quloud stores add usb /dev/sdk2`"),
        ("sdo", "udev knows nothing"),
    ])
    func anUnfitDeviceIsRefused(name: String, reason: String) {
        let failure = #expect(throws: Failure.self) { try choose(name) }
        let text = [failure?.message, failure?.hint].compactMap(\.self).joined(separator: " ")
        #expect(text.contains(reason))
    }

    @Test func noDiskOfTheSystemIsOffered() {
        #expect(rule.offered.map(\.name) == ["sdb2", "sdc", "sdd", "sdg", "sdh", "sdi", "sdj", "sdk1", "sdk2"])
    }
}
