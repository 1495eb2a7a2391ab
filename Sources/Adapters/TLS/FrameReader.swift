import QuloudCore

/// Puts frames together, and times the large ones.
struct FrameReader {
    /// `took` is as in `Link.start`.
    typealias Arrival = (frame: LinkFrame, took: Duration)

    private var assembler = FrameAssembler()
    private var largeBegan: ContinuousClock.Instant?

    var isInLargeFrame: Bool { assembler.isInLargeFrame }

    /// - Parameter began: when the first of these bytes arrived.
    mutating func take(
        _ bytes: ArraySlice<UInt8>, from remote: Endpoint, began: ContinuousClock.Instant
    ) throws(LinkError) -> [Arrival] {
        let frames: [LinkFrame]
        do {
            frames = try bytes.withUnsafeBytes { try assembler.take($0) }
        } catch { throw .badFrame("\(error)", from: remote) }
        let arrivals: [Arrival] = frames.map { frame in
            (frame, frame.isLarge ? ContinuousClock.now - (largeBegan.take() ?? began) : .zero)
        }
        if isInLargeFrame, largeBegan == nil { largeBegan = began }
        return arrivals
    }
}
