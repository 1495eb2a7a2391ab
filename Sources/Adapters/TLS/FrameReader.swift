import QuloudCore

/// Puts frames together, and times the large ones.
struct FrameReader {
    /// `took` is as in `Link.start`.
    typealias Arrival = (frame: LinkFrame, took: Duration)

    private static let origin = ContinuousClock.now

    /// A duration, because an instant has no fixed size, and so is slow to pass around for every record.
    static var now: Duration { origin.duration(to: .now) }

    private var assembler = FrameAssembler()
    private var largeBegan: Duration?

    var isInLargeFrame: Bool { assembler.isInLargeFrame }

    /// - Parameter began: when the first of these bytes arrived.
    mutating func take(
        _ bytes: ArraySlice<UInt8>, from remote: Endpoint, began: Duration
    ) throws(LinkError) -> [Arrival] {
        let frames: [LinkFrame]
        do {
            frames = try bytes.withUnsafeBytes { try assembler.take($0) }
        } catch { throw .badFrame("\(error)", from: remote) }
        var arrivals: [Arrival] = []
        for frame in frames {
            arrivals.append((frame, frame.isLarge ? Self.now - (largeBegan.take() ?? began) : .zero))
        }
        if isInLargeFrame, largeBegan == nil { largeBegan = began }
        return arrivals
    }
}
