extension WireWriter {
    /// Writes a list of at most 65,535 items, preceded by two bytes of count.
    package mutating func put<Item>(
        counted items: [Item], atMost limit: Int = .max, _ write: (inout WireWriter, Item) -> Void
    ) {
        put(items.count, as: UInt16.self, atMost: limit)
        for item in items.prefix(Int(UInt16.max)) { write(&self, item) }
    }
}

extension WireReader {
    package mutating func counted<Item>(
        atMost limit: Int = .max, _ read: (inout WireReader) throws -> Item
    ) throws -> [Item] {
        let count = Int(try integer(UInt16.self))
        guard count <= limit else { throw WireError.outOfRange("list of \(count) items") }
        var items: [Item] = []
        for _ in 0..<count { items.append(try read(&self)) }
        return items
    }

    package mutating func zeroOrOne() throws(WireError) -> Bool {
        let byte = try integer(UInt8.self)
        guard byte <= 1 else { throw .unknownFormat }
        return byte == 1
    }

    package mutating func enumerated<Code: RawRepresentable<UInt8>>() throws(WireError) -> Code {
        guard let code = Code(rawValue: try integer(UInt8.self)) else { throw .unknownFormat }
        return code
    }
}
