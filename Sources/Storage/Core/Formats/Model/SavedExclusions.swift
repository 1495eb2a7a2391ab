/// The record of what a backup left out on purpose. Entries that it could not read are among the annex's problems.
package struct SavedExclusions: Sendable, Equatable {
    package struct Pattern: Sendable, Equatable {
        package let source: [UInt8]
        package let ignoresCase: Bool
        /// Where the folder at the start of an absolute pattern led, if it was reached through a link.
        package let linkedFolder: SystemPath?

        package init(_ source: [UInt8], ignoresCase: Bool = false, linkedFolder: SystemPath? = nil) {
            (self.source, self.ignoresCase, self.linkedFolder) = (source, ignoresCase, linkedFolder)
        }

        fileprivate var size: Int { 5 + source.count + (linkedFolder.map { 4 + $0.count } ?? 0) }
    }

    /// From the configuration, the command line and exclude files, in the order in which they apply.
    package let patterns: [Pattern]
    package let filesAbove: Int64?
    /// Folders with a `CACHEDIR.TAG` were saved without their content.
    package let skipsCaches: Bool
    /// Entries that no rule above explains: folders that were not listed, such as other mounts, and the node's own data.
    package private(set) var skipped: [TreePath] = []
    private var size: Int

    /// The record shares one chunk with the rest of the manifest's root.
    package static let sizeMax = 384 << 10

    /// nil if the patterns do not fit.
    package init?(patterns: [Pattern], filesAbove: Int64? = nil, skipsCaches: Bool = false) {
        size = patterns.reduce(0) { $0 + $1.size }
        guard size <= Self.sizeMax else { return nil }
        (self.patterns, self.filesAbove, self.skipsCaches) = (patterns, filesAbove.map { max($0, 0) }, skipsCaches)
    }

    /// - Returns: false if it does not fit.
    @discardableResult
    package mutating func add(skipped path: TreePath) -> Bool {
        let more = 4 + path.bytes.count
        guard size + more <= Self.sizeMax else { return false }
        size += more
        skipped.append(path)
        return true
    }

    func write(to writer: inout WireWriter) {
        writer.put(UInt8(skipsCaches ? 1 : 0))
        writer.put(filesAbove ?? -1)
        writer.put(patterns.count, as: UInt32.self)
        for pattern in patterns {
            writer.put(UInt8(pattern.ignoresCase ? 1 : 0) | UInt8(pattern.linkedFolder == nil ? 0 : 2))
            writer.put(long: pattern.source)
            if let folder = pattern.linkedFolder { writer.put(long: folder) }
        }
        writer.put(skipped.count, as: UInt32.self)
        for path in skipped { writer.put(long: path.bytes) }
    }

    init(from reader: inout WireReader) throws(WireError) {
        let flags = try reader.integer(UInt8.self)
        let limit = try reader.integer(Int64.self)
        guard flags <= 1, limit >= -1 else { throw .outOfRange("exclusions of a manifest") }
        var patterns: [Pattern] = []
        for _ in 0..<(try reader.integer(UInt32.self)) { patterns.append(try Self.pattern(from: &reader)) }
        guard
            var saved = SavedExclusions(
                patterns: patterns, filesAbove: limit < 0 ? nil : limit, skipsCaches: flags == 1)
        else { throw .outOfRange("patterns of a manifest") }
        for _ in 0..<(try reader.integer(UInt32.self)) {
            guard let path = TreePath(try reader.long(limit: Limits.pathSizeMax)), saved.add(skipped: path) else {
                throw .outOfRange("skipped path of a manifest")
            }
        }
        self = saved
    }

    private static func pattern(from reader: inout WireReader) throws(WireError) -> Pattern {
        let flags = try reader.integer(UInt8.self)
        guard flags <= 3 else { throw .outOfRange("flags of a pattern") }
        let source = try reader.long(limit: sizeMax)
        let folder = flags & 2 == 0 ? nil : try reader.long(limit: sizeMax)
        return Pattern(source, ignoresCase: flags & 1 == 1, linkedFolder: folder)
    }
}
