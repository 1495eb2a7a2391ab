import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore

@Suite struct PieceCutterTests {
    private let proofs = ProofKeys.numbered(5)
    private let contentKey = SHA256.hash([9])

    private func cut(
        _ sealed: [UInt8], _ needed: Int = 4, _ total: Int = 8
    ) throws -> (PieceCutter, [ChunkPiece]) {
        let counts = try #require(PieceCounts(needed: needed, total: total))
        let cutter = PieceCutter(counts, contentKey: contentKey, size: sealed.count)
        return (cutter, cutter.cut(sealed, into: Array(0..<total), proofs: proofs))
    }

    @Test(arguments: [1, 4, 8190 * 4, 100_003]) func anyPiecesGiveTheChunkBack(_ size: Int) throws {
        let sealed = testBytes(size)
        let (cutter, pieces) = try cut(sealed)
        for set in 0..<256 where set.nonzeroBitCount >= 4 {
            let known = pieces.filter { set & (1 << $0.number) != 0 }.map { ($0.number, $0.bytes) }
            #expect(cutter.join(Dictionary(uniqueKeysWithValues: known)) == sealed, "\(known.map(\.0))")
        }
        #expect(cutter.join([0: pieces[0].bytes, 2: pieces[2].bytes, 7: pieces[7].bytes]) == nil)
    }

    @Test func onePieceCanBeMadeAgainAlone() throws {
        let sealed = testBytes(50_000)
        let (cutter, pieces) = try cut(sealed)
        for piece in pieces {
            #expect(cutter.cut(sealed, into: [piece.number], proofs: proofs).map(\.bytes) == [piece.bytes])
            #expect(piece.bytes.count == cutter.pieceSize && SealedChunk.id(of: piece.bytes) == piece.id)
        }
    }

    /// With one that is enough, every node has a copy that is different, and can be proved like any chunk.
    @Test func copiesAreDifferent() throws {
        let sealed = testBytes(20_000)
        let (cutter, pieces) = try cut(sealed, 1, 3)
        #expect(Set(pieces.map(\.id)).count == 3)
        for piece in pieces { #expect(cutter.join([piece.number: piece.bytes]) == sealed) }
        #expect(zip(pieces[0].bytes, pieces[1].bytes).count { $0 == $1 } < 200, "nothing of one tells of another")
    }

    @Test func piecesOfAnotherLengthAreNotJoined() throws {
        let (cutter, pieces) = try cut(testBytes(50_000))
        var known = Dictionary(uniqueKeysWithValues: pieces.prefix(4).map { ($0.number, $0.bytes) })
        known[1]?.removeLast()
        #expect(cutter.join(known) == nil)
        known[1] = nil
        known[9] = pieces[1].bytes
        #expect(cutter.join(known) == nil)
    }

    @Test func countsAreReadAsTheyAreWritten() {
        #expect(PieceCounts("4 of 8").map(\.description) == "4 of 8")
        #expect(PieceCounts("4-OF-8") == PieceCounts("4 of 8"))
        for text in ["", "4", "8 of 4", "4 of 4", "0 of 3", "4of8", "1 of 20", "14 of 21", "4 of 8 of 9", "-1 of 2"] {
            #expect(PieceCounts(text) == nil, "\(text)")
        }
    }

    @Test func listsOfPiecesAreRecordsOfAManifest() throws {
        let (cutter, pieces) = try cut(testBytes(50_000))
        let list = PieceList(
            chunk: .numbered(1), counts: cutter.counts, sealedSize: 50_000, pieces: pieces.map(\.id))
        var writer = WireWriter()
        list.write(to: &writer)
        ManifestRecord.more([]).write(to: &writer)
        var parser = ManifestParser()
        #expect(try parser.feed(writer.bytes) == [.more([])])
        #expect(parser.pieces == [list])
        for index in 4..<writer.bytes.count - 5 {
            var damaged = writer.bytes
            damaged[index] ^= 0xFF
            var parser = ManifestParser()
            _ = try? parser.feed(damaged)
        }
    }
}
