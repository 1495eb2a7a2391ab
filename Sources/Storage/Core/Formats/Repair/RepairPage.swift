import QuloudCrypto

/// One part of the list of chunks that a delegate looks after.
package struct RepairPage: Sendable, Equatable {
    package struct Entry: Sendable, Equatable {
        package let permit: RepairPermit
        /// Holders that the owner counts on, without those that the delegate found to lack the chunk.
        package var holders: [NodeID]
        /// Holders that got the chunk from the delegate, and have not proved it to the owner.
        package var added: [NodeID]
        /// Of a piece that the delegate may rebuild.
        package var recipe: PieceRecipe?

        package init(_ permit: RepairPermit, holders: [NodeID], added: [NodeID] = []) {
            (self.permit, self.holders, self.added) = (permit, holders, added)
        }

        package var places: [NodeID] { holders + added }
    }

    /// What a delegate reports of a page, so that the owner sends only those that differ.
    package struct Mark: Sendable, Equatable {
        package let number: UInt64
        package let digest: UInt64
        package let count: Int
        /// The page has findings of the delegate that the owner has not taken over.
        package var hasNews: Bool

        package init(number: UInt64, digest: UInt64, count: Int, hasNews: Bool) {
            (self.number, self.digest, self.count, self.hasNews) = (number, digest, count, hasNews)
        }
    }

    package static let entriesMax = 512
    /// Of a page with recipes, so that it fits into a message too.
    package static let entriesWithRecipesMax = 256
    /// For each of an entry's two lists. A full page then still fits into a message.
    package static let holdersMax = 12

    package let number: UInt64
    package var entries: [Entry]

    package init(_ number: UInt64, _ entries: [Entry]) { (self.number, self.entries) = (number, entries) }

    package var mark: Mark {
        Mark(
            number: number, digest: Self.digest(entries.map { ($0.permit.chunk, $0.permit.copies, $0.places) }),
            count: entries.count, hasNews: entries.contains { !$0.added.isEmpty })
    }

    /// Leaves out the permits, so that the owner can compare a page without signing it again.
    package static func digest(_ rows: [(chunk: ChunkID, copies: Int, places: [NodeID])]) -> UInt64 {
        var writer = WireWriter(capacity: rows.count * 160)
        for row in rows {
            writer.put(row.chunk)
            writer.put(row.copies, as: UInt8.self)
            writer.put(counted: row.places) { $0.put($1) }
        }
        return digest(of: writer.bytes)
    }

    static func digest(of bytes: [UInt8]) -> UInt64 {
        SHA256.hash(bytes).bytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    }

    package var hasRecipes: Bool { entries.contains { $0.recipe != nil } }

    /// They follow the page, whose own layout release 0.3 has fixed. Writes nothing if there are none.
    package func writeRecipes(to writer: inout WireWriter) {
        guard hasRecipes else { return }
        for entry in entries {
            writer.put(UInt8(entry.recipe == nil ? 0 : 1))
            entry.recipe?.write(to: &writer)
        }
    }

    package init(from reader: inout WireReader, withRecipes: Bool) throws {
        try self.init(from: &reader)
        if withRecipes { try readRecipes(from: &reader) }
    }

    package mutating func readRecipes(from reader: inout WireReader) throws {
        for index in entries.indices where try reader.zeroOrOne() {
            entries[index].recipe = try PieceRecipe(from: &reader, size: entries[index].permit.size)
        }
        guard hasRecipes, entries.count <= Self.entriesWithRecipesMax else { throw MessageError.malformed }
    }

    package func write(to writer: inout WireWriter) {
        writer.put(number)
        writer.put(counted: entries, atMost: Self.entriesMax) { writer, entry in
            writer.put(raw: entry.permit.encoded)
            writer.put(counted: entry.holders, atMost: Self.holdersMax) { $0.put($1) }
            writer.put(counted: entry.added, atMost: Self.holdersMax) { $0.put($1) }
        }
    }

    package init(from reader: inout WireReader) throws {
        number = try reader.integer()
        entries = try reader.counted(atMost: Self.entriesMax) { reader in
            try Entry(
                RepairPermit(from: &reader), holders: reader.counted(atMost: Self.holdersMax) { try $0.id() },
                added: reader.counted(atMost: Self.holdersMax) { try $0.id() })
        }
    }
}

extension RepairPage.Mark {
    package func write(to writer: inout WireWriter) {
        writer.put(number)
        writer.put(digest)
        writer.put(count, as: UInt16.self)
        writer.put(UInt8(hasNews ? 1 : 0))
    }

    package init(from reader: inout WireReader) throws {
        try self.init(
            number: reader.integer(), digest: reader.integer(), count: Int(reader.integer(UInt16.self)),
            hasNews: reader.zeroOrOne())
    }
}
