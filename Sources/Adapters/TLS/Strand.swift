import QuloudCore
import QuloudSystem

/// One TCP connection of a link, as the link's thread uses it.
final class Strand {
    /// It is not read while so many of its stripes wait for one on another strand.
    private static let earlyMax = 16
    private static let readBytesMax = 256 << 10

    let stream: TLSStream
    /// nil for a link's first connection.
    private let permit: StrandRegistry.Permit?
    private var reader = FrameReader()
    /// When the first bytes of the incomplete record arrived.
    private var recordBegan: Duration?
    private var early: [(number: UInt64, bytes: [UInt8])] = []
    private var lastStripe: UInt64?
    private(set) var hasLeft = false
    var hasPeerLeft = false
    /// As of the last poll.
    var isWritable = false

    init(_ stream: TLSStream, _ permit: StrandRegistry.Permit? = nil) {
        self.stream = stream
        self.permit = permit
    }

    var wantsInput: Bool { !hasPeerLeft && early.count < Self.earlyMax }
    var takesStripe: Bool { isWritable && !stream.hasOutput }
    var isOver: Bool { hasLeft && hasPeerLeft && early.isEmpty && !stream.hasOutput }

    /// Returns whether anything came.
    func read() throws(LinkError) -> Bool {
        let count = try stream.fill(atMost: Self.readBytesMax)
        Downlink.count(count)
        return count > 0
    }

    /// The frames that the next record completes; nil if that has not arrived.
    func nextFrames(through record: inout [UInt8]) throws(LinkError) -> [FrameReader.Arrival]? {
        guard stream.hasInput else { return nil }
        let began = recordBegan ?? FrameReader.now
        recordBegan = began
        guard let count = try stream.decrypt(into: &record) else { return nil }
        recordBegan = nil
        let frames = try reader.take(record[..<count], from: stream.remote, began: began)
        guard permit == nil || !reader.isInLargeFrame else { throw .badFrame("not a stripe", from: stream.remote) }
        return frames
    }

    func keep(stripe number: UInt64, _ bytes: [UInt8]) throws(LinkError) {
        if let lastStripe, number <= lastStripe { throw .badFrame("a stripe out of order", from: stream.remote) }
        lastStripe = number
        early.append((number, bytes))
    }

    func take(stripe number: UInt64) -> [UInt8]? { early.first?.number == number ? early.removeFirst().bytes : nil }

    func leave() throws(LinkError) {
        guard !hasLeft else { return }
        hasLeft = true
        try stream.encrypt(CarrierMessage.leave.encoded)
    }
}
