/// An entry that is neither content, folder nor link. It is stored without content, and made anew by a restore.
package enum SpecialFile: Sendable, Equatable {
    case fifo
    /// Only its name: whatever listens makes it anew.
    case socket
    case characterDevice(DeviceNumber)
    case blockDevice(DeviceNumber)
}

/// Which driver, and which of its devices.
package struct DeviceNumber: Sendable, Equatable {
    package let major: UInt32
    package let minor: UInt32

    package init(major: UInt32, minor: UInt32) {
        self.major = major
        self.minor = minor
    }
}

extension SpecialFile {
    /// Of a device.
    package var number: DeviceNumber? {
        switch self {
        case .fifo, .socket: nil
        case .characterDevice(let number), .blockDevice(let number): number
        }
    }
}

extension SpecialFile: CustomStringConvertible {
    package var description: String {
        switch self {
        case .fifo: "a FIFO"
        case .socket: "a socket"
        case .characterDevice(let number): "the character device \(number.major):\(number.minor)"
        case .blockDevice(let number): "the block device \(number.major):\(number.minor)"
        }
    }
}
