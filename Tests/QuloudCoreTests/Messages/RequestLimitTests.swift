import QuloudCrypto
import QuloudFixtures
import QuloudRuntime
import QuloudTestKit
import Testing

@testable import QuloudCore

/// Each kind of request has one limit. Its parser accepts that many chunks and no more, and so does its encoder.
@Suite struct RequestLimitTests {
    private static let context = Fixture.context(for: .numbered(1))

    private static func chunks(_ count: Int) -> [ChunkID] { (0..<UInt64(count)).map { ChunkID.numbered($0) } }

    private static func terms(of kind: MessageKind) throws -> OwnershipRequest.Terms {
        let put = HeadPut.signed([1], replacing: Bytes32(), context: context, chunks: [], by: try Fixture.owner().head)
        let all: [OwnershipRequest.Terms] = [
            .retrieve, .locate(answerTo: .numbered(2)), .renew(lease: .seconds(1), guardFor: .zero), .release, .discard,
            .commit(winners: [], of: .numbered(2)), .keepHead(put), .neighbours(Neighbours(.locate, chunks: chunks(1))),
        ]
        return try #require(all.first { $0.kind == kind })
    }

    @Test(arguments: [
        (MessageKind.retrieveRequest, 1), (.locateRequest, 256), (.headPut, 8), (.renewRequest, 1024),
        (.releaseRequest, 1024), (.discardRequest, 1024), (.storeCommit, 1024), (.neighbourRequest, 1024),
    ]) func aRequestThatProvesOwnership(kind: MessageKind, limit: Int) throws {
        let claim = try Fixture.owner().ownership.keys(of: Fixture.chunk)
        func encoded(_ count: Int) throws -> [UInt8] {
            try OwnershipRequest(Self.terms(of: kind), context: Self.context, chunks: Self.chunks(count))
                .signed(with: { _ in claim }, entropy: FixedEntropy())
        }
        var largest = try encoded(limit)
        #expect(try OwnershipRequest.parse(largest, as: kind).request.chunks.count == limit)
        #expect(try encoded(limit + 1).isEmpty)
        // The count precedes the ids and their proofs.
        largest[largest.count - limit * 96 - 1] += 1
        #expect(throws: MessageError.oversized) { try OwnershipRequest.parse(largest, as: kind) }
    }

    @Test(arguments: [false, true]) func aChallenge(wantsSums: Bool) throws {
        func encoded(_ count: Int) -> [UInt8] {
            ProofRequest(context: Self.context, seed: Bytes32(), chunks: Self.chunks(count), wantsSums: wantsSums)
                .tagged { _ in [UInt8](repeating: 0, count: 32) }
        }
        #expect(try ProofRequest.parse(encoded(1024)).request.chunks.count == 1024)
        #expect(encoded(1025).isEmpty)
    }

    @Test func aListOfNeighbours() throws {
        let claim = try Fixture.owner().ownership.keys(of: Fixture.chunk)
        func encoded(_ count: Int) throws -> [UInt8] {
            let terms = OwnershipRequest.Terms.neighbours(Neighbours(.locate, chunks: Self.chunks(count)))
            return try OwnershipRequest(terms, context: Self.context, chunks: [Fixture.chunk])
                .signed(with: { _ in claim }, entropy: FixedEntropy())
        }
        #expect(throws: Never.self) { try OwnershipRequest.parse(encoded(8192), as: .neighbourRequest) }
        #expect(try encoded(8193).isEmpty)
    }

    @Test func anInstalment() throws {
        #expect(try Instalment(delivered: Instalment(Array(repeating: [1], count: 64)).encoded).requests.count == 64)
        #expect(Instalment(Array(repeating: [1], count: 65)).encoded.isEmpty)
    }

    @Test func aRequestThatItsParserFindsTooLargeIsNotSent() {
        #expect(SentRequest.checked([1]) { _ in throw MessageError.oversized }.isEmpty)
        #expect(SentRequest.checked([1]) { $0 } == [1])
    }

    @Test func pagesKeepEveryElementInOrder() {
        #expect((1...5).pages(of: 2) == [[1, 2], [3, 4], [5]])
        #expect([1, 2, 3, 4].dropFirst(2).pages(of: 2) == [[3, 4]])
        #expect([Int]().pages(of: 2).isEmpty)
    }
}
