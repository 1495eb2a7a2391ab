import QuloudCore

/// A file of exclude patterns, read as git reads a `.gitignore`.
package enum ExcludeFile {
    package enum Problem: Error, Sendable, Equatable {
        case tooLarge
        /// It has NUL bytes; none of its patterns would match.
        case notText
    }

    /// A larger file is refused whole: cutting it could turn `/photos/tmp` into `/photos`.
    package static let sizeMax = 16 << 20

    package static func patterns(in bytes: [UInt8]) throws(Problem) -> [[UInt8]] {
        guard bytes.count <= sizeMax else { throw .tooLarge }
        guard let lines = TextFile.lines(bytes) else { throw .notText }
        return lines.filter { line in line.first != UInt8(ascii: "#") && line.contains { $0 != UInt8(ascii: " ") } }
    }

    /// The same, with an error that names the file.
    package static func patterns(in bytes: [UInt8], of file: String) throws(Failure) -> [[UInt8]] {
        do {
            return try patterns(in: bytes)
        } catch {
            switch error {
            case .tooLarge:
                throw Failure(
                    .usage, "the exclude file \(file) is larger than \(sizeMax >> 20) MiB",
                    hint: "exclude whole folders, or use wildcards")
            case .notText:
                throw Failure(.usage, "the exclude file \(file) contains NUL bytes", hint: "save it as UTF-8 text")
            }
        }
    }
}
