import Glibc

/// What is mounted on this machine, as this process sees it (proc(5), /proc/self/mounts).
package enum MountTable {
    package struct Entry: Sendable, Equatable {
        /// Absolute.
        package let folder: [UInt8]
        /// "ext4", "fuse.quloud".
        package let type: String
    }

    /// Empty where nobody can tell.
    package static func read() -> [Entry] { parse(content(of: "/proc/self/mounts")) }

    /// One mount, as distinct from a later one in the same place.
    package struct Mount: Sendable, Equatable {
        package let id: Int
        /// Absolute, without a trailing slash: empty for `/`.
        package let folder: [UInt8]
        /// "/dev/sda1", "nas:/photos".
        package let source: String
        /// "ext4", "zfs".
        package var type = ""
        /// The number of its device, such as "8:17".
        package var device = ""

        /// All datasets of a ZFS pool are on the same disks; nil for another file system.
        package var zfsPool: Substring? { type == "zfs" ? source.prefix { $0 != "/" && $0 != "@" } : nil }
    }

    /// The mount that an absolute path without links lies on. Touches no file system but /proc.
    package static func mount(holding path: [UInt8]) -> Mount? {
        mount(holding: path, in: content(of: "/proc/self/mountinfo"))
    }

    static func mount(holding path: [UInt8], in text: [UInt8]) -> Mount? {
        let slash = UInt8(ascii: "/")
        // Of several on one folder, the last is on top.
        return mounts(in: text).filter { (path + [slash]).starts(with: $0.folder + [slash]) }.reversed()
            .max { $0.folder.count < $1.folder.count }
    }

    /// In the order in which they were mounted.
    package static func mounts() -> [Mount] { mounts(in: content(of: "/proc/self/mountinfo")) }

    static func mounts(in text: [UInt8]) -> [Mount] {
        text.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let fields = line.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false)
            // Optional fields end at a dash; type and source follow.
            guard let dash = fields.dropFirst(6).firstIndex(of: [UInt8(ascii: "-")]), dash + 2 < fields.count,
                let id = Int(String(decoding: fields[0], as: UTF8.self))
            else { return nil }
            return Mount(
                id: id, folder: fields[4] == [UInt8(ascii: "/")] ? [] : plain(fields[4]),
                source: String(decoding: plain(fields[dash + 2]), as: UTF8.self),
                type: String(decoding: fields[dash + 1], as: UTF8.self),
                device: String(decoding: fields[2], as: UTF8.self))
        }
    }

    static func content(of path: String) -> [UInt8] {
        (try? FileDescriptor.open(Array(path.utf8), O_RDONLY).readToEnd(sizeMax: .max)) ?? []
    }

    package static func parse(_ text: [UInt8]) -> [Entry] {
        text.split(separator: UInt8(ascii: "\n")).compactMap { line in
            let fields = line.split(separator: UInt8(ascii: " "))
            guard fields.count >= 3 else { return nil }
            return Entry(folder: plain(fields[1]), type: String(decoding: fields[2], as: UTF8.self))
        }
    }

    /// Spaces and the like stand there as a backslash and three octal digits.
    static func plain(_ field: ArraySlice<UInt8>) -> [UInt8] {
        var (rest, bytes) = (field, [UInt8]())
        while let byte = rest.popFirst() {
            let digits = String(decoding: rest.prefix(3), as: UTF8.self)
            if byte == UInt8(ascii: "\\"), digits.utf8.count == 3, let value = UInt8(digits, radix: 8) {
                bytes.append(value)
                rest = rest.dropFirst(3)
            } else {
                bytes.append(byte)
            }
        }
        return bytes
    }
}
