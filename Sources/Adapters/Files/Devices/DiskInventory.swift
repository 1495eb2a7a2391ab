import QuloudCore

/// The block devices of a machine at one moment, and what uses them.
package struct DiskInventory: Sendable, Equatable {
    /// A disk, a partition, or a device on top of those. Whoever formatted it chose its label and UUID.
    package struct Device: Sendable, Equatable {
        /// The kernel's name, such as "sdb1".
        package let name: String
        /// The whole disks that it lies on.
        package var disks: Set<String>
        package var bytes: Int64 = 0
        /// As blkid names it; empty if there is none.
        package var fileSystem = ""
        package var volume = DiskVolume()
        package var model = ""
        /// udev has examined it.
        package var isProbed = true
        /// Its partition type says that it is for the firmware.
        package var isFirmware = false
        package var isSwap = false
        package var mountPoints: [String] = []

        package init(_ name: String, on disks: Set<String>? = nil) { (self.name, self.disks) = (name, disks ?? [name]) }

        package var path: String { "/dev/\(name)" }
    }

    package var devices: [Device]

    package init(_ devices: [Device]) { self.devices = devices }

    package subscript(name: String) -> Device? { devices.first { $0.name == name } }

    package func devices(withUUID uuid: String) -> [Device] { devices.filter { $0.volume.uuid == uuid } }

    /// All that would be unplugged with it, including itself.
    package func neighbours(of device: Device) -> [Device] {
        devices.filter { !$0.disks.isDisjoint(with: device.disks) }
    }

    /// nil if no device has that file system.
    package func mountPoints(ofUUID uuid: String) -> [String]? {
        let found = devices(withUUID: uuid)
        return found.isEmpty ? nil : found.flatMap(\.mountPoints)
    }
}
