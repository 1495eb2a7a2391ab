/// A message on a link.
///
/// It travels in fragments that each repeat its header, so that small frames can pass a large one. Only one large frame
/// is under way at a time in each direction.
package struct LinkFrame: Sendable, Equatable {
    package let kind: UInt8
    /// Ties a response to its request.
    package let id: UInt32
    package let body: [UInt8]

    package static let headerCount = 9
    /// With its header, a fragment fills one TLS record.
    package static let fragmentMax = (16 << 10) - headerCount
    package static let bodyMax = Limits.sealedChunkSizeMax

    package init(kind: UInt8, id: UInt32, body: [UInt8]) { (self.kind, self.id, self.body) = (kind, id, body) }

    package var isLarge: Bool { body.count > Self.fragmentMax }

    /// Appends the fragment that starts at `offset` of the body. Returns where the next one starts; nil after the last.
    package func appendFragment(at offset: Int, to bytes: inout [UInt8]) -> Int? {
        let end = min(body.count, offset + Self.fragmentMax)
        bytes.append(kind)
        for number in [id, UInt32(clamping: body.count)] {
            withUnsafeBytes(of: number.bigEndian) { bytes.append(contentsOf: $0) }
        }
        bytes.append(contentsOf: body[offset..<end])
        return end < body.count ? end : nil
    }
}
