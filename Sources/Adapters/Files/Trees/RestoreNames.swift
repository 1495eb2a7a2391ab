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
        /// Of the names, which for a million files would take 100 MB. They have 64 bits, under a random key.
        let hashes: Set<Int>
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
            listed.map { $0.device == status.device && $0.inode == status.inode && $0.hashes.contains(name.hashValue) }
                ?? false
        }
        if isListed { return true }
        listed.withLock { $0 = nil }
        var hashes: Set<Int> = []
        try directory.forEachName { hashes.insert($0.hashValue) }
        let found = hashes.contains(name.hashValue)
        listed.withLock { $0 = Listed(device: status.device, inode: status.inode, hashes: hashes) }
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
