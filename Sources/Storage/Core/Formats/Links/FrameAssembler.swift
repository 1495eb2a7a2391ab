/// Puts frames together from the bytes of a link, however those are cut.
package struct FrameAssembler: Sendable {
    private struct Header: Equatable {
        let kind: UInt8
        let id: UInt32
        let size: Int
        var isLarge: Bool { size > LinkFrame.fragmentMax }

        /// - Parameter bytes: all of a header. There is one for every 16 KiB, so it is read in place.
        init(_ bytes: UnsafeRawBufferPointer) {
            kind = bytes[0]
            id = UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: 1, as: UInt32.self))
            size = Int(UInt32(bigEndian: bytes.loadUnaligned(fromByteOffset: 5, as: UInt32.self)))
        }
    }

    private var headerBytes: [UInt8] = []
    /// The fragment that is being read, and how much of it is still to come.
    private var fragment: (header: Header, left: Int)?
    private var small: [UInt8] = []
    private var large: [UInt8] = []
    private var largeHeader: Header?

    package init() {}

    /// A large frame has begun and is not complete.
    package var isInLargeFrame: Bool { largeHeader != nil }

    /// The frames that these bytes complete. After an error the link is of no more use.
    package mutating func take(_ bytes: UnsafeRawBufferPointer) throws(WireError) -> [LinkFrame] {
        var frames: [LinkFrame] = []
        var rest = bytes[...]
        while true {
            if fragment == nil {
                let part = UnsafeRawBufferPointer(rebasing: rest.prefix(LinkFrame.headerCount - headerBytes.count))
                headerBytes.append(contentsOf: part)
                rest = rest.dropFirst(part.count)
                guard headerBytes.count == LinkFrame.headerCount else { return frames }
                try beginFragment()
            }
            guard let (header, left) = fragment else { return frames }
            let part = UnsafeRawBufferPointer(rebasing: rest.prefix(left))
            rest = rest.dropFirst(part.count)
            if header.isLarge { large.append(contentsOf: part) } else { small.append(contentsOf: part) }
            guard part.count == left else {
                fragment = (header, left - part.count)
                return frames
            }
            fragment = nil
            if let frame = completed(header) { frames.append(frame) }
        }
    }

    private mutating func beginFragment() throws(WireError) {
        let header = headerBytes.withUnsafeBytes { Header($0) }
        headerBytes.removeAll(keepingCapacity: true)
        guard header.size <= LinkFrame.bodyMax else { throw .outOfRange("frame of \(header.size) bytes") }
        guard header.isLarge else { return fragment = (header, header.size) }
        if largeHeader == nil {
            largeHeader = header
            large.reserveCapacity(header.size)
        }
        guard largeHeader == header else { throw .outOfRange("second large frame") }
        fragment = (header, min(LinkFrame.fragmentMax, header.size - large.count))
    }

    private mutating func completed(_ header: Header) -> LinkFrame? {
        guard header.isLarge else {
            defer { small = [] }
            return LinkFrame(kind: header.kind, id: header.id, body: small)
        }
        guard large.count == header.size else { return nil }
        defer { (large, largeHeader) = ([], nil) }
        return LinkFrame(kind: header.kind, id: header.id, body: large)
    }
}
