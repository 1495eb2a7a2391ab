/// A file of exclude patterns, read as git reads a `.gitignore`.
package enum ExcludeFile {
    package enum Problem: Error, Sendable, Equatable {
        case tooLarge
        /// It has NUL bytes, as UTF-16 does; none of its patterns would match.
        case notText
    }

    /// A larger file is refused whole: cutting it could turn `/photos/tmp` into `/photos`.
    package static let sizeMax = 16 << 20

    package static func patterns(in bytes: [UInt8]) throws(Problem) -> [[UInt8]] {
        guard bytes.count <= sizeMax else { throw .tooLarge }
        guard !bytes.contains(0) else { throw .notText }
        let byteOrderMark: [UInt8] = [0xef, 0xbb, 0xbf]
        return bytes.dropFirst(bytes.starts(with: byteOrderMark) ? byteOrderMark.count : 0)
            .split(separator: UInt8(ascii: "\n"))
            .map { Array($0.last == UInt8(ascii: "\r") ? $0.dropLast() : $0) }
            .filter { line in line.first != UInt8(ascii: "#") && line.contains { $0 != UInt8(ascii: " ") } }
    }
}
