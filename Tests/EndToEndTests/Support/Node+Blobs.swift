import Foundation
import QuloudCore

/// One blob in a holder's pack.
struct PackedBlob: Equatable {
    let pack: String
    let offset: Int
    /// Up to the next blob or the end of the pack.
    let room: Int
    let chunk: ChunkID

    /// Flips a bit right behind its header.
    func damage() throws {
        let file = try FileHandle(forUpdating: URL(filePath: pack))
        try file.seek(toOffset: UInt64(offset + 300))
        let byte = try file.read(upToCount: 1)?.first ?? 0
        try file.seek(toOffset: UInt64(offset + 300))
        try file.write(contentsOf: [byte ^ 1])
        try file.close()
    }
}

extension Node {
    var blobs: [PackedBlob] {
        packs.flatMap { pack -> [PackedBlob] in
            let bytes = [UInt8](FileManager.default.contents(atPath: pack) ?? Data())
            let starts = stride(from: 0, to: bytes.count, by: BlobPlace.alignment).filter {
                StoredBlob.begins(bytes[$0...])
            }
            return zip(starts, starts.dropFirst() + [bytes.count]).compactMap { start, end in
                let header = try? StoredBlob.header(of: Array(bytes[start...].prefix(512)))
                return header.map { PackedBlob(pack: pack, offset: start, room: end - start, chunk: $0.chunk) }
            }
        }
    }
}
