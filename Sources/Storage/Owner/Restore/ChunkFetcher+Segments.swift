import QuloudCore
import QuloudCrypto

extension ChunkFetcher {
    /// A range of a file, checked against its digest in the manifest.
    func content(of segment: Segment) async throws -> [UInt8] {
        let chunk = try await open(segment.chunk)
        guard let range = chunk.range(of: segment.length, at: segment.chunkOffset) else { throw ManifestError.damaged }
        let bytes = Array(chunk.payload[range])
        guard SHA256.tree(bytes) == segment.digest else { throw ManifestError.damaged }
        return bytes
    }
}
