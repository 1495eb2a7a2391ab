import QuloudCore

/// The layouts of a set of chunks, counted by stretch. Bringing it up to date costs only the stretches that changed.
struct LayoutTally: Sendable, Equatable {
    private struct Count: Equatable {
        let version: Int
        let layouts: [ChunkLayout: Int64]
    }

    private(set) var chunks = ChunkSet()
    private var counts: [Int: Count] = [:]
    /// Sealed bytes of chunks that the catalog does not know, and that therefore have no copies.
    private(set) var unknownBytes: Int64?

    init() {}

    /// From now on it counts these.
    mutating func follow(_ new: ChunkSet, unknownBytes: Int64? = nil) {
        counts = counts.filter { chunks.stretches[$0.key] == new.stretches[$0.key] }
        (chunks, self.unknownBytes) = (new, unknownBytes)
    }

    /// - Parameter versions: read before this call, so that a later change is noticed by the next.
    mutating func update(to versions: [Int: Int], in catalog: any LayoutCatalog) async throws {
        for (stretch, marks) in chunks.stretches.sorted(by: { $0.key < $1.key }) {
            let version = versions[stretch, default: 0]
            guard counts[stretch]?.version != version else { continue }
            try Task.checkCancellation()
            counts[stretch] = Count(version: version, layouts: try await catalog.layouts(in: stretch, among: marks))
        }
    }

    func census(_ holders: HolderStates) -> CopyCensus {
        var layouts: [ChunkLayout: Int64] = [:]
        for count in counts.values { layouts.merge(count.layouts, uniquingKeysWith: +) }
        var census = CopyCensus()
        for (layout, bytes) in layouts { census[CopyCount(layout, holders), default: 0] += bytes }
        if let unknownBytes { census[CopyCount(), default: 0] += unknownBytes }
        return census
    }

    /// Each layout is written once. The unknown bytes are not written: they have to be counted anew.
    func write(to writer: inout WireWriter) {
        chunks.write(to: &writer)
        let layouts = Array(Set(counts.values.flatMap(\.layouts.keys)))
        let numbers = Dictionary(uniqueKeysWithValues: zip(layouts, 0...))
        writer.put(layouts.count, as: UInt32.self)
        for layout in layouts { layout.write(to: &writer) }
        writer.put(counts.count, as: UInt32.self)
        for (stretch, count) in counts.sorted(by: { $0.key < $1.key }) {
            writer.put(stretch, as: UInt32.self)
            writer.put(count.version, as: Int64.self)
            writer.put(count.layouts.count, as: UInt32.self)
            for (layout, bytes) in count.layouts {
                writer.put(numbers[layout, default: 0], as: UInt32.self)
                writer.put(bytes)
            }
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        chunks = try ChunkSet(from: &reader)
        var layouts: [ChunkLayout] = []
        for _ in 0..<(try reader.integer(UInt32.self)) { layouts.append(try ChunkLayout(from: &reader)) }
        for _ in 0..<(try reader.integer(UInt32.self)) {
            let stretch = Int(try reader.integer(UInt32.self))
            let version = Int(try reader.integer(Int64.self))
            var counted: [ChunkLayout: Int64] = [:]
            for _ in 0..<(try reader.integer(UInt32.self)) {
                let number = Int(try reader.integer(UInt32.self))
                guard number < layouts.count else { throw .outOfRange("a layout") }
                counted[layouts[number]] = try reader.integer()
            }
            counts[stretch] = Count(version: version, layouts: counted)
        }
    }
}
