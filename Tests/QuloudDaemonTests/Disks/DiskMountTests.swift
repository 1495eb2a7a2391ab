import QuloudCore
import QuloudPage
import Testing

@testable import QuloudDaemon
@testable import QuloudSystem

@Suite struct DiskMountTests {
    @Test func theUnitIsBoundToItsDeviceAndRunsNothingFromIt() throws {
        let mount = try #require(DiskMount(uuid: "0B1E-77A0"))
        let unit = mount.unit(for: "usb", driver: "exfat", user: 997, group: 996)
        let device = #"dev-disk-by\x2duuid-0B1E\x2d77A0.device"#
        for line in [
            "BindsTo=\(device)", "WantedBy=\(device)", "Where=/mnt/quloud-0B1E-77A0", "Type=exfat",
            "Options=nosuid,nodev,noexec,noatime,nofail,uid=997,gid=996,dmask=077,fmask=177",
        ] { #expect(unit.contains("\n\(line)\n")) }
        #expect(!mount.unit(for: "usb", driver: "ext4", user: 997, group: 996).contains("uid=997"))
        #expect(mount.unitName == #"mnt-quloud\x2d0B1E\x2d77A0.mount"#)
        #expect(DiskMount(unitName: mount.unitName) == mount && DiskMount.store(inUnit: unit) == "usb")
    }

    @Test(arguments: ["", "ab", "abcd\nWhere=/etc", "../../etc", "abcd ef", "%h00", "abcd/", "abcd\u{301}"])
    func aUUIDIsOnlyDigitsAndDashes(text: String) {
        #expect(DiskMount(uuid: text) == nil && DiskMount(place: "/mnt/quloud-" + text) == nil)
    }

    @Test(arguments: ["mnt-usb.mount", "mnt-quloud-abcd.mount", #"mnt-quloud\x2dabcd.automount"#, "home.mount"])
    func otherUnitsAreLeftAlone(name: String) { #expect(DiskMount(unitName: name) == nil) }

    @Test func aDiskWithoutOwnersIsMountedAgainInsteadOfChanged() {
        func advice(_ type: String, mountsDisks: Bool) -> String? {
            let mount = MountTable.Mount(id: 1, folder: Array("/mnt/usb".utf8), source: "/dev/sdb1", type: type)
            return WriteAdvice.ifOwnerless(mount, store: "usb", user: 997, mountsDisks: mountsDisks)
        }
        #expect(advice("exfat", mountsDisks: true)?.hasSuffix("`sudo quloud stores add usb /dev/sdb1`") == true)
        #expect(advice("fuseblk", mountsDisks: false)?.hasSuffix("`-o uid=997,umask=077`") == true)
        #expect(advice("ext4", mountsDisks: true) == nil)
    }

    @Test func aRestoreIsNotProposedOnABackupDisk() {
        var disks = [("/mnt/usb", 900), ("/srv", 10), ("/mnt/data", 5)].map {
            DiskReport(path: $0, fileSystem: "ext4", freeBytes: $1, totalBytes: 1000)
        }
        (disks[0].isForBackups, disks[1].isSystem) = (true, true)
        #expect(MachineDisks.ordered(disks).map(\.path) == ["/mnt/data", "/srv", "/mnt/usb"])
    }
}
