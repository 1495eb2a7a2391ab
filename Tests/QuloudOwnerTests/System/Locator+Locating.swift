import QuloudCore

@testable import QuloudOwner

extension Locator {
    /// The receipts that come within the usual time.
    func locate(_ chunks: [ChunkHandle]) async throws -> [ChunkID: [SignedReceipt]] {
        try await find(chunks, within: patience(for: chunks.count)).receipts
    }
}
