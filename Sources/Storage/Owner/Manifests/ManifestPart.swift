import QuloudCore

/// One part of a manifest. Records are decoded on demand, so a lookup costs little time and a cached part little memory.
package struct ManifestPart: Sendable {
    private let bytes: [UInt8]
    /// The position of each record's body in `bytes`.
    private var bodies: [Range<Int>] = []
    /// The numbers of the records that have a path, in order.
    private var named: [Int] = []
    /// The numbers of the records that are hard links, in order.
    private(set) var links: [Int] = []
    private(set) var pieces: [PieceList] = []
    private(set) var keys: [ReadKey] = []

    /// Kinds of record, as `ManifestRecord` encodes them.
    private static let more: UInt8 = 3
    private static let hardLink: UInt8 = 5

    package init(_ bytes: [UInt8]) throws(WireError) {
        self.bytes = bytes
        var start = 0
        while start < bytes.count {
            var reader = WireReader(bytes, from: start)
            let count = Int(try reader.integer(UInt32.self))
            guard (1...ManifestRecord.encodedMax).contains(count) else { throw .outOfRange("manifest record") }
            guard count <= reader.remaining else { throw .truncated }
            let body = reader.position..<reader.position + count
            start = body.upperBound
            let kind = bytes[body.lowerBound]
            if kind == PieceList.kind {
                pieces.append(try PieceList(encoded: Array(bytes[body])))
            } else if kind == ReadKeyList.kind {
                keys += try ReadKeyList.decode(Array(bytes[body]))
            } else {
                if kind != Self.more { named.append(bodies.count) }
                if kind == Self.hardLink { links.append(bodies.count) }
                bodies.append(body)
            }
        }
    }

    var count: Int { bodies.count }

    func record(_ number: Int) throws(ManifestError) -> ManifestRecord {
        do { return try ManifestRecord.decode(Array(bytes[bodies[number]])) } catch { throw .damaged }
    }

    package func records() throws -> [ManifestRecord] { try bodies.indices.map { try record($0) } }

    func firstPath() throws -> TreePath? { try named.first.flatMap { try record($0).path } }
    func lastPath() throws -> TreePath? { try named.last.flatMap { try record($0).path } }

    /// The number of the first record whose path `isBehind`, which must hold for all later paths too.
    func first(where isBehind: (TreePath) -> Bool) throws -> Int? {
        var (low, high) = (0, named.count)
        while low < high {
            let middle = (low + high) / 2
            if try record(named[middle]).path.map(isBehind) == true { high = middle } else { low = middle + 1 }
        }
        return low < named.count ? named[low] : nil
    }
}
