import Foundation
import Glibc
import QuloudTestKit

/// All that a process has in its memory now. Takes the rights of root.
struct ProcessMemory {
    private let regions: [Range<UInt>]
    private let file: FileHandle

    /// A sanitizer maps terabytes of shadow memory, which would take days to search.
    static var isSearchable: Bool { dlsym(nil, "__sanitizer_print_stack_trace") == nil }

    init(_ process: pid_t) throws {
        // Page by page: such a file does not say how long it is.
        let maps = FileHandle(forReadingAtPath: "/proc/\(process)/maps")?.readDataToEndOfFile() ?? Data()
        regions = String(decoding: maps, as: UTF8.self).split(separator: "\n").compactMap { line in
            let fields = line.split(separator: " ")
            let ends = fields[0].split(separator: "-").compactMap { UInt($0, radix: 16) }
            guard ends.count == 2, fields[1].hasPrefix("rw"), ends[0] < ends[1] else { return nil }
            return ends[0]..<ends[1]
        }
        guard let file = FileHandle(forReadingAtPath: "/proc/\(process)/mem") else {
            throw Failure("cannot read the memory of \(process)")
        }
        self.file = file
    }

    /// Whether these bytes lie anywhere in it, side by side.
    func contains(_ bytes: [UInt8]) -> Bool {
        let window = 1 << 20
        var buffer = [UInt8](repeating: 0, count: window + bytes.count)
        return regions.contains { region in
            stride(from: region.lowerBound, to: region.upperBound, by: window).contains { start in
                let count = min(buffer.count, Int(region.upperBound - start))
                // Pages that were never used cannot be read.
                let read = pread(file.fileDescriptor, &buffer, count, off_t(Int64(bitPattern: UInt64(start))))
                return read > 0 && Self.has(bytes, in: buffer[..<read])
            }
        }
    }

    private static func has(_ wanted: [UInt8], in bytes: ArraySlice<UInt8>) -> Bool {
        bytes.withUnsafeBytes { raw in
            var place = 0
            while place + wanted.count <= raw.count, let start = raw.baseAddress,
                let hit = memchr(start + place, Int32(wanted[0]), raw.count - place)
            {
                place = start.distance(to: hit)
                if place + wanted.count <= raw.count, memcmp(hit, wanted, wanted.count) == 0 { return true }
                place += 1
            }
            return false
        }
    }
}
