import QuloudCore
import QuloudCrypto

extension ForeignParser {
    static let packs = [instalment, packTable, packEnd, manifestNode]

    private static let instalment = ForeignParser("instalment") {
        [Instalment([[1, 2, 3], []]).encoded]
    } parse: { bytes in
        _ = Instalment.unverified(bytes)
        let parsed = try Instalment(delivered: bytes)
        return parsed.requests == [bytes] ? .refused : .canonical(parsed.encoded, bytes)
    }

    private static let table = PackTable([
        Holding(
            key: HoldingKey(Bytes32()), chunk: ForeignKeys.chunk, size: 288, storedSize: 0, sealedTerms: [1, 2],
            groupTag: [3],
            leaseUntil: ForeignKeys.now, storedAt: ForeignKeys.now)
    ])

    private static let packTable = ForeignParser("pack-table") {
        [table.encoded]
    } parse: { bytes in
        _ = try PackTable(encoded: bytes)
        return .taken
    }

    private static let packEnd = ForeignParser("pack-end") {
        [Array(try table.sealed(for: PackID(Bytes32()), by: ForeignKeys.all().node).suffix(160))]
    } parse: { bytes in
        _ = PackTable.size(endingWith: bytes)
        guard let found = PackTable(endingWith: bytes, of: PackID(Bytes32()), by: try ForeignKeys.all().node) else {
            return .refused
        }
        return .promise(found == table, "a table that this node did not write")
    }

    private static let manifestNode = ForeignParser("manifest-node") {
        let ref = ChunkRef(
            id: ForeignKeys.chunk, epoch: EpochID(0), contentKey: Bytes32(), plainSize: 1000, sealedSize: 288)
        return [ManifestNode([[ref], [ref, ref]]).encoded]
    } parse: { bytes in
        .canonical(try ManifestNode(encoded: bytes).encoded, bytes)
    }
}
