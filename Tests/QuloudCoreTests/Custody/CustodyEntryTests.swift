import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudCore

@Suite struct CustodyEntryTests {
    /// One of each kind.
    static var entries: [CustodyEntry] {
        let hash = SHA256.hash([1])
        let ref = ChunkRef(id: .numbered(1), epoch: EpochID(2), contentKey: hash, plainSize: 1000, sealedSize: 288)
        let snapshot = SnapshotRecord(id: .numbered(3), set: "photos", manifest: .numbered(4), files: 5, bytes: 6)
        let member = MemberRecord(node: .numbered(7), name: "garden", roles: [.own, .witness])
        let entitlement = Entitlement(
            id: EntitlementID(5), to: "Mia", key: hash, from: Timestamp(seconds: 1), until: Timestamp(seconds: 2),
            delay: .seconds(60), isTransferable: true)
        let facts: [CustodyFact] = [
            .epochBegun(vault: "default", number: 2, id: EpochID(8), commitment: hash), .rootChanged(HeadKey(hash)),
            .snapshotMade(snapshot), .snapshotResealed(snapshot), .snapshotForgotten(snapshot),
            .snapshotReturned(snapshot), .snapshotRestored(snapshot, files: 1, bytes: 2, failed: 3),
            .drillDone(set: "", files: 1, bytes: 2, failed: 0), .memberAdmitted(member), .memberChanged(member),
            .memberExpelled(member), .grantChanged(.numbered(7), name: "garden", bytes: 9),
            .grantChanged(.numbered(7), name: "garden", bytes: nil), .auditCardGiven(hash, chunks: 12),
            .pointerMoved(Pointer(name: "/srv/ü.db", content: hash, digest: hash)),
            .logBatch(
                LogBatch(
                    name: "ssh", number: 1, events: 1...100, times: Timestamp(seconds: 1)...Timestamp(seconds: 2),
                    root: hash, chunks: [ref, ref])),
            .logTrimmed(name: "ssh", before: 50),
            .shareMade(
                ShareRecord(
                    epoch: EpochID(9), name: "mia", isResealed: true, snapshot: .numbered(3), start: ref, files: 5,
                    bytes: 6)),
            .shareEnded(EpochID(9)),
            .trustMade(
                TrustRecord(
                    vault: "photos", owner: "Ada", epoch: EpochID(9), vaultEpoch: EpochID(8), needed: 2,
                    trustees: [.numbered(1), .numbered(2), .numbered(3)])),
            .entitled(vault: "photos", entitlement), .entitlementEnded(EntitlementID(5)),
            .deedSigned(vault: "photos", hash), .vaultListed(vault: "photos", ref),
            .keyGiven(EntitlementID(5), by: .numbered(1), at: Timestamp(seconds: 3)),
            .strayFound(
                LogBatch(
                    name: "ssh", number: 2, events: 3...4, times: Timestamp(seconds: 1)...Timestamp(seconds: 2),
                    root: hash, chunks: [ref])),
            .strayAdopted(name: "ssh", root: hash), .keyVetoed(EntitlementID(5)),
            .extended(name: "rooms", content: [1, 2, 3]),
            .settingsSaved(SettingsPart(index: 1, count: 2, bytes: Array("owner.quorum = 1".utf8))),
        ]
        return facts.map { CustodyEntry($0, at: Timestamp(seconds: 1_700_000_000)) }
    }

    @Test func everyEntryIsReadAsItWasWritten() throws {
        #expect(Set(Self.entries.map(\.kind)) == Set(CustodyKind.allCases))
        #expect(Set(CustodyKind.allCases.map(\.name)).count == CustodyKind.allCases.count)
        for entry in Self.entries {
            let bytes = entry.encoded
            #expect(try CustodyEntry(encoded: bytes) == entry)
            for count in bytes.indices {
                #expect(throws: WireError.self) { try CustodyEntry(encoded: Array(bytes.prefix(count))) }
            }
            #expect(throws: WireError.self) { try CustodyEntry(encoded: bytes + [0]) }
        }
    }

    /// Texts are cut and cleaned when they are written: whoever reads them finds the same leaf, and the same subject.
    @Test func strangeNamesAreNoOtherLeaves() throws {
        let long = "a\n" + String(repeating: "ü", count: 600)
        for fact in [
            CustodyFact.logTrimmed(name: long, before: 1), .drillDone(set: long, files: 0, bytes: 0, failed: 0),
        ] {
            let entry = CustodyEntry(fact, at: Timestamp(seconds: 1))
            let read = try CustodyEntry(encoded: entry.encoded)
            #expect(read.encoded == entry.encoded)
            #expect(read.subject == entry.subject && read.subject.utf8.count <= CustodyEntry.nameMax)
        }
    }

    @Test func theLargestEntriesFillOneChunk() {
        let ref = ChunkRef(id: .numbered(1), epoch: EpochID(2), contentKey: Bytes32(), plainSize: 1, sealedSize: 288)
        let batch = LogBatch(
            name: String(repeating: "a", count: 2000), number: 1, events: 1...1,
            times: Timestamp(seconds: 1)...Timestamp(seconds: 1), root: Bytes32(),
            chunks: Array(repeating: ref, count: LogBatch.chunksMax))
        let bytes = CustodyEntry(.logBatch(batch), at: Timestamp(seconds: 1)).encoded
        #expect(bytes.count <= CustodyEntry.sizeMax)
        #expect((CustodyEntry.sizeMax + 2) * CustodyLeaves.count <= SealedChunk.plainSizeMax)
    }
}
