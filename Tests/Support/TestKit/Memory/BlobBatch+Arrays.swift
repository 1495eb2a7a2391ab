package import QuloudCore

extension BlobBatch {
    package func write(_ bytes: [UInt8], at offset: Int64) async throws(BlobStoreError) {
        try await write(bytes[...], at: offset)
    }
}
