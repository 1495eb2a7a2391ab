import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore

/// The log as heads lead to it, without a fabric.
@Suite struct CustodyLogTests {
    /// A place for chunks.
    private final class Chunks: Sendable {
        let kept = Shared<[ChunkID: [UInt8]]>([:])

        func place(_ bytes: [UInt8]) -> ChunkRef {
            let id = ChunkID(SHA256.hash(bytes))
            kept.withLock { $0[id] = bytes }
            return ChunkRef(id: id, epoch: EpochID(1), contentKey: Bytes32(), plainSize: bytes.count, sealedSize: 288)
        }

        func open(_ ref: ChunkRef) throws -> [UInt8] { try #require(kept.value[ref.id]) }
    }

    @Test func aMillionEntriesStandBehindFewReferences() async throws {
        let chunks = Chunks()
        var (shelf, added) = (CustodyShelf(), [ChunkRef]())
        for number in 0..<UInt64(1_000_000 / CustodyLeaves.count) {
            let ref = ChunkRef(
                id: .numbered(number), epoch: EpochID(1), contentKey: Bytes32(), plainSize: 1, sealedSize: 288)
            added.append(ref)
            try await shelf.add(ref) { chunks.place($0) }
        }
        #expect(shelf.count == UInt64(added.count))
        var writer = WireWriter()
        shelf.write(to: &writer)
        #expect(writer.bytes.count < 20_000)
        var reader = WireReader(writer.bytes)
        #expect(try CustodyShelf(from: &reader) == shelf)
        let content = try await shelf.content { try chunks.open($0) }
        #expect(content.leaves == added)
        #expect(Set(content.references.map(\.id)) == Set(chunks.kept.value.keys))
    }

    /// Any log of `count` entries, as the list of snapshots has it.
    private func part(_ count: Int) async throws -> (part: CustodyPart, leaves: [CustodyLeaf]) {
        let chunks = Chunks()
        var (log, leaves, tail) = (CustodyLog(), [CustodyLeaf](), [[UInt8]]())
        for number in 0..<count {
            let leaf = CustodyLeaf(
                index: log.size, CustodyEntry(.logTrimmed(name: "x", before: UInt64(number)), at: Timestamp(seconds: 1))
            )
            _ = log.append(leaf)
            leaves.append(leaf)
            tail.append(leaf.bytes)
            guard tail.count == CustodyLeaves.count else { continue }
            try await log.add(chunks.place(CustodyLeaves.encode(tail))) { chunks.place($0) }
            tail = []
        }
        return (CustodyPart(log: log, tail: tail), leaves)
    }

    @Test(arguments: [0, 1, 5, 127, 128, 129, 300, 640]) func aListSaysHowTheLogGoesOn(count: Int) async throws {
        let (part, leaves) = try await part(count)
        var writer = WireWriter()
        part.write(to: &writer)
        var reader = WireReader(writer.bytes)
        #expect(try CustodyPart(from: &reader) == part)
        let beginning = try #require(part.beginning())
        #expect(beginning.leaves == Array(leaves.dropFirst(count / 128 * 128)))
        // The end of another log is refused.
        if var other = Optional(part.tail), !other.isEmpty {
            other[0] = CustodyEntry(.logTrimmed(name: "y", before: 1), at: Timestamp(seconds: 1)).encoded
            #expect(CustodyPart(log: part.log, tail: other).beginning() == nil)
        }
    }

    // MARK: Verifying

    /// What a catalog has of a log.
    private struct Kept {
        var book: CustodyBook
        var leaves: [CustodyLeaf]
        var nodes: [MerkleNode: Bytes32]

        func places(signed checkpoint: [UInt8]) -> [CustodyPlace] {
            var check = CustodyCheck(book)
            for start in stride(from: 0, to: leaves.count, by: 3) {
                let some = Array(leaves[start..<min(start + 3, leaves.count)])
                var noted = nodes
                for leaf in leaves { noted[MerkleNode(level: 0, index: leaf.index)] = leaf.hash }
                let asked = Set(CustodyCheck.nodes(over: some))
                check.take(some, noted: noted.filter { asked.contains($0.key) })
            }
            check.finish(checkpoint: checkpoint)
            return check.places
        }
    }

    private func kept() -> Kept {
        var last: (pointer: Pointer, hash: Bytes32)?
        let entries = (0..<11).map { number -> CustodyEntry in
            let next = Pointer(name: "photos", content: Bytes32(), digest: SHA256.hash([UInt8(number)])).following(last)
            let entry = CustodyEntry(.pointerMoved(next), at: Timestamp(seconds: Int64(number)))
            last = (next, MerkleHash.leaf(entry.encoded))
            return entry
        }
        let addition = Sample.custody(after: CustodyLog(), entries, proposal: nil)
        let book = CustodyBook(log: addition.log, checkpoint: addition.checkpoint, missing: 0..<0, isLearnt: true)
        return Kept(book: book, leaves: addition.leaves, nodes: addition.nodes)
    }

    /// One byte changed, anywhere: exactly that place is named.
    @Test func whateverIsChangedIsNamed() {
        let whole = kept()
        #expect(whole.places(signed: whole.book.checkpoint) == [])
        for (index, leaf) in whole.leaves.enumerated() {
            let place = UInt64(index)
            for byte in leaf.bytes.indices {
                var (changed, bytes) = (whole, leaf.bytes)
                bytes[byte] ^= 1
                changed.leaves[index] = CustodyLeaf(
                    index: place, bytes: bytes, hash: leaf.hash, kind: leaf.kind, subject: leaf.subject)
                #expect(changed.places(signed: whole.book.checkpoint) == [.entry(place, byte: nil)])
            }
            var changed = whole
            changed.leaves[index] = CustodyLeaf(
                index: place, bytes: leaf.bytes, hash: Bytes32(), kind: leaf.kind, subject: leaf.subject)
            #expect(changed.places(signed: whole.book.checkpoint) == [.leafHash(place)])
            changed.leaves[index] = CustodyLeaf(
                index: place, bytes: leaf.bytes, hash: leaf.hash, kind: 1, subject: leaf.subject)
            #expect(changed.places(signed: whole.book.checkpoint) == [.entry(place, byte: nil)])
            changed.leaves.remove(at: index)
            #expect(changed.places(signed: whole.book.checkpoint).first == .gap(place))
        }
        for node in whole.nodes.keys where node.level > 0 {
            var changed = whole
            changed.nodes[node] = Bytes32()
            #expect(changed.places(signed: whole.book.checkpoint) == [.subtree(node)])
        }
        for byte in whole.book.checkpoint.indices {
            var changed = whole
            changed.book.checkpoint[byte] ^= 1
            #expect(changed.places(signed: whole.book.checkpoint) == [.checkpoint(byte: byte)])
        }
        var other = whole
        other.book.log = CustodyLog()
        #expect(other.places(signed: whole.book.checkpoint).contains(.frontier))
    }

    @Test func pointersFollowOneAnother() {
        let first = Pointer(name: "a", content: Bytes32(), digest: Bytes32()).following(nil)
        // Neither is behind the first one.
        let entries = [first, first.following(nil), first.following((first, Bytes32()))].map {
            CustodyEntry(.pointerMoved($0), at: Timestamp(seconds: 1))
        }
        let addition = Sample.custody(after: CustodyLog(), entries, proposal: nil)
        let book = CustodyBook(log: addition.log, checkpoint: [], missing: 0..<0, isLearnt: true)
        let kept = Kept(book: book, leaves: addition.leaves, nodes: addition.nodes)
        #expect(
            kept.places(signed: []) == [.pointer(name: "a", version: 1), .pointer(name: "a", version: 2)])
    }

    // MARK: Runs of hashes

    private func hash(_ number: UInt8) -> Bytes32 { SHA256.hash([number]) }

    @Test func hashesAreAnUnbrokenRunOrTheFaultIsNamed() throws {
        // Content 7 was there twice.
        let chain = [(1, 11), (2, 7), (3, 13), (4, 7), (5, 15)].map { CustodyLink(hash: hash($0), others: [hash($1)]) }
        func check(_ numbers: UInt8...) throws(CustodyRun.Fault) -> Range<Int> {
            try CustodyRun.check(numbers.map(hash), in: chain)
        }
        #expect(try check(1, 2, 3, 4, 5) == 0..<5)
        #expect(try check(2, 3) == 1..<3)
        #expect(try check(13, 7, 15) == 2..<5, "by what they lead to")
        #expect(try check(7, 13, 7) == 1..<4, "the same content again")
        #expect(throws: CustodyRun.Fault.foreign(hash(99))) { try check(1, 99, 2) }
        #expect(throws: CustodyRun.Fault.repeated(hash(2))) { try check(1, 2, 2) }
        #expect(throws: CustodyRun.Fault.swapped(hash(3), hash(2))) { try check(1, 3, 2) }
        #expect(throws: CustodyRun.Fault.missing(hash(3), after: hash(2), before: hash(4))) { try check(2, 4) }
    }

    @Test func theBeginningOfAHashIsEnough() throws {
        let chain = [CustodyLink(hash: hash(1), others: [hash(7)]), CustodyLink(hash: hash(2), others: [hash(7)])]
        let typed = [String(hash(1).hex.prefix(8)), hash(7).hex.prefix(12).uppercased(), hash(9).hex]
        #expect(try CustodyRun.hashes(typed, in: chain) == [hash(1), hash(7), hash(9)])
    }

    @Test(
        arguments: [
            ("aaaaaaa", .usage, "is not a valid hash"), ("aaaaaaaz", .usage, "is not a valid hash"),
            ("aaaaaaaa", .usage, "matches 2 hashes"), ("bbbbbbbb", .loss, "is not in the sequence"),
        ] as [(String, Failure.Kind, String)])
    func aBeginningMustNameOneHash(text: String, kind: Failure.Kind, message: String) throws {
        let common = [UInt8](repeating: 0xaa, count: 31)
        let (first, second) = (Bytes32(common + [1]), Bytes32(common + [2]))
        let chain = [CustodyLink(hash: try #require(first)), CustodyLink(hash: try #require(second))]
        let failure = #expect(throws: Failure.self) { try CustodyRun.hashes([text], in: chain) }
        #expect(failure?.kind == kind)
        #expect(failure?.message.hasSuffix(message) == true)
    }
}
