import QuloudCore
import QuloudCrypto
import QuloudObjects
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

@Suite(.virtualTime) struct ObjectCostTests {
    /// Returns the bytes that they add, on average.
    @discardableResult
    private func put(_ numbers: Range<Int>, in home: Home) async throws -> Int {
        let before = try await home.catalog.summary().sealedBytes
        for number in numbers {
            try await home.perform(PutObjectRequest("n\(number)", in: KeyRing.usual, content: [UInt8(number)]))
        }
        return Int(try await home.catalog.summary().sealedBytes - before) / numbers.count
    }

    @Test func laterObjectsCostNoMoreAndShareALineInStatus() async throws {
        try await Home.with { home in
            try await home.backUp()
            let early = try await put(0..<20, in: home)
            try await put(20..<50, in: home)
            #expect(try await put(50..<70, in: home) < early * 2)
            try await home.perform(PruneRequest())
            home.loseMachine()
            try await home.perform(RecoverRequest())
            let objects = try await home.perform(ObjectsRequest(in: KeyRing.usual))
            #expect(objects.count == 70)
            #expect(try await home.restored(objects[0].snapshot) == ["/quloud-objects/default/n0": [0]])
            let backups = try await home.node().owner().recoverability().backups
            #expect(
                backups.map(\.name) == ["home", "/quloud-objects/default"] && backups.allSatisfy { $0.isProtected })
        }
    }

    @Test func theLineOfAVaultIsAsWeakAsItsWeakestObject() async throws {
        try await Home.with(holders: 2) { home in
            try await home.backUp()
            try await put(0..<2, in: home)
            let owner = try await home.node().owner()
            #expect(try await owner.recoverability().backups.last?.isProtected == true)
            home.holders[1].blobs.setAbsent(true)
            try await put(2..<3, in: home)
            let survey = try await RestoreSurvey(owner.context)
            let folder = try #require(ObjectFolder.all(in: await home.catalog.snapshots()).first)
            let content = try await folder.facts(survey, wanting: home.settings).copies.content
            #expect(Set(content.keys.map(\.storedSpare)) == [0, 1])
        }
    }

    @Test func anObjectMayBeADatabase() async throws {
        try await Home.with { home in
            try await home.backUp()
            let content = InMemoryDatabases.header + testBytes(8192 - InMemoryDatabases.header.count)
            let report = try await home.perform(PutObjectRequest("a.db", in: KeyRing.usual, content: content))
            #expect(try await home.restored(report.snapshot) == ["/quloud-objects/default/a.db": content])
        }
    }

    @Test(arguments: [9000, 2_500_000, 30_000_000, HeadContent.chunksMax * SealedChunk.plainSizeMax])
    func theChunksOfAListCoverItAndFitIntoAHead(size: Int) async throws {
        try await Home.with { home in
            try await home.backUp()
            try await put(0..<1, in: home)
            let marks = (0..<min(size / 300, 9999)).map { HeadMark(sequence: UInt64($0), hash: Bytes32()) }
            let list = SnapshotList(snapshots: try await home.catalog.snapshots(), history: marks, ring: [1])
            let ranges = list.chunkRanges(ofSize: size)
            #expect(ranges.map(\.lowerBound) + [size] == [0] + ranges.map(\.upperBound))
            #expect(ranges.count <= HeadContent.chunksMax)
            #expect(ranges.allSatisfy { 1...SealedChunk.plainSizeMax ~= $0.count })
        }
    }
}
