import CSystem
import Glibc

extension FileDescriptor {
    /// A new file in memory with this content. It is on no disk, and ends with its last descriptor.
    package static func inMemory(_ bytes: [UInt8] = []) throws(Errno) -> FileDescriptor {
        let number = quloud_memory_file()
        guard number >= 0 else { throw Errno(-number, "create a file in memory") }
        let file = FileDescriptor(number)
        try file.write(bytes)
        return file
    }

    /// From now on nobody can change this file in memory.
    package func seal() throws(Errno) { try retrying("seal") { Int(quloud_seal(number)) } }

    /// The first `countMax` bytes.
    package func content(countMax: Int) throws(Errno) -> [UInt8] {
        try read(at: 0, count: min(countMax, Int(clamping: try status().size)))
    }
}
