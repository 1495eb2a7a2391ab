import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudFiles

/// A holder's index is lost, and the owner's machine, too: the head is what leads to everything.
@Suite struct SavedHeadsTests {
    private func head(_ keys: Ed25519.KeyPair, _ sequence: UInt64) -> (HeadKey, [UInt8]) {
        let key = HeadKey(keys.publicKey)
        let head = CatalogHead(
            key: key, sequence: sequence, previous: Bytes32(), issued: Timestamp(seconds: 1), sealedContent: [1, 2])
        return (key, head.signed(by: keys))
    }

    @Test func headsComeBackToAnIndexThatWasMadeAnew() async throws {
        try await TestFolder.with { folder in
            let place = String(decoding: folder["heads"], as: UTF8.self)
            let keys = try [1, 2].map {
                try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: $0, count: 32)))
            }
            let heads = keys.map { head($0, 7) }
            let old = InMemoryChunkIndex()
            try await old.commit([Sample.holding(1, chunk: 1), Sample.holding(2, chunk: 2)])
            let saved = SavedHeads(old, in: place)
            for (number, (key, record)) in heads.enumerated() {
                // The first as a blob from before format 4 vouches.
                let voucher = Voucher(.numbered(UInt64(number + 1)), of: number == 0 ? nil : .numbered(2))
                #expect(
                    try await saved.keep(
                        record, for: key, vouchedBy: [voucher], replacing: nil, at: Timestamp(seconds: 1)))
                #expect(
                    try await !saved.keep(
                        record, for: key, vouchedBy: [voucher], replacing: [9], at: Timestamp(seconds: 1)))
            }
            // Only one of the chunks is still there.
            let new = InMemoryChunkIndex()
            try await new.commit([Sample.holding(1, chunk: 1)])
            try await SavedHeads(new, in: place).recall()
            #expect(try await new.head(for: heads[0].0) == heads[0].1)
            #expect(try await new.head(for: heads[1].0) == nil)
        }
    }

    @Test func whatIsNoHeadIsPassedOver() async throws {
        try await TestFolder.with { folder in
            try folder.folder("heads").file(Bytes32().hex, "nonsense")
            try folder.folder("heads/of others")
            let index = InMemoryChunkIndex()
            try await SavedHeads(index, in: String(decoding: folder["heads"], as: UTF8.self)).recall()
            #expect(try await index.head(for: HeadKey(Bytes32())) == nil)
        }
    }
}
