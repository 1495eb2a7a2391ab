import Glibc
import QuloudCore
import QuloudSystem
import Synchronization

/// Temporary names of a restore. A person who meets one after a crash sees what it is; the next restore removes it.
enum RestoreNames {
    private static let nameMax = 255

    static func temporary() -> [UInt8] { temporaryName(String(decoding: RestoreLeftover.prefix, as: UTF8.self)) }

    /// `nil` when it would be too long.
    static func part(of name: [UInt8]) -> [UInt8]? {
        let whole = RestoreLeftover.partPrefix + name
        return whole.count <= nameMax ? whole : nil
    }
}

/// Whether a name that was found is the one that was asked for, on file systems that take one for another: in upper and lower
/// case, or composed and decomposed letters.
final class ExactNames: Sendable {
    private struct Listed {
        let device: UInt64
        let inode: UInt64
        let names: Set<[UInt8]>
    }
    /// Of the directory that was asked about last.
    private let listed = Mutex<Listed?>(nil)

    /// - Parameter name: one that the directory has in some form.
    func has(_ name: [UInt8], in directory: FileDescriptor) throws(Errno) -> Bool {
        // Cheap, and true nearly everywhere: the name with letters of the other case is not there.
        if let other = Self.inOtherCase(name) {
            do {
                _ = try directory.status(of: other)
            } catch  where error.code == ENOENT {
                return true
            }
        }
        let status = try directory.status()
        let isListed = listed.withLock { listed in
            listed.map { $0.device == status.device && $0.inode == status.inode && $0.names.contains(name) } ?? false
        }
        if isListed { return true }
        let names = Set(try directory.names())
        let found = names.contains(name)
        listed.withLock { $0 = Listed(device: status.device, inode: status.inode, names: names) }
        return found
    }

    /// `nil` when no ASCII letter is in it, or something else is.
    private static func inOtherCase(_ name: [UInt8]) -> [UInt8]? {
        guard name.allSatisfy({ $0 < 0x80 }) else { return nil }
        let other = name.map { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): byte ^ 0x20
            default: byte
            }
        }
        return other == name ? nil : other
    }
}
