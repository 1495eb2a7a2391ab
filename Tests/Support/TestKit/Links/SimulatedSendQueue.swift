internal import QuloudCore

/// The frames that one end of a simulated link has yet to carry. Small ones go first.
struct SimulatedSendQueue: Sendable {
    struct Entry: Sendable {
        let number: Int
        let frame: LinkFrame
        let queuedAt: Duration
        /// Nil if no sender waits for it.
        let sender: Promise<Void>?
        /// Bytes on the line that have not arrived.
        var left: Int
        var began: Duration?
    }

    /// A part of a frame on its way.
    struct Slice: Sendable {
        let number: Int
        let bytes: Int
        let start: Duration
        var arrival: Duration
    }

    /// What a socket's buffer takes of small frames: their senders go on at once, and they outlive `close`.
    private static let bufferBytes = 64 << 10
    private static let postedBytesMax = 8 << 20

    private var small: [Entry] = []
    private var large: [Entry] = []
    private var count = 0
    private var smallBytes = 0
    private var postedBytes = 0
    /// When the last slice arrived, or the link last began to carry.
    var freeAt: Duration = .zero

    var isEmpty: Bool { small.isEmpty && large.isEmpty }
    var isOverfull: Bool { postedBytes > Self.postedBytesMax }

    private static func weight(of frame: LinkFrame) -> Int {
        let fragments = max(1, (frame.body.count + LinkFrame.fragmentMax - 1) / LinkFrame.fragmentMax)
        return frame.body.count + fragments * LinkFrame.headerCount
    }

    /// Returns whether the buffer took it, so that the sender need not wait.
    mutating func append(_ frame: LinkFrame, from sender: Promise<Void>?, now: Duration) -> Bool {
        let weight = Self.weight(of: frame)
        let isBuffered = !frame.isLarge && smallBytes + weight <= Self.bufferBytes
        count += 1
        let entry = Entry(
            number: count, frame: frame, queuedAt: now, sender: isBuffered ? nil : sender, left: weight, began: nil)
        if frame.isLarge { large.append(entry) } else { small.append(entry) }
        account(entry, sign: 1)
        return isBuffered
    }

    /// Drops the sender's frame, unless it has begun.
    mutating func withdraw(_ sender: Promise<Void>) {
        func matches(_ entry: Entry) -> Bool { entry.sender === sender && entry.began == nil }
        if let index = small.firstIndex(where: matches) {
            let entry = small.remove(at: index)
            account(entry, sign: -1)
        }
        large.removeAll(where: matches)
    }

    /// The next slice starts where the last one ended, not when its task runs, so a late task does not slow the line.
    mutating func nextSlice(bytesMax: Int) -> Slice? {
        guard let entry = small.first ?? large.first else { return nil }
        let start = max(freeAt, entry.queuedAt)
        if entry.frame.isLarge { large[0].began = entry.began ?? start } else { small[0].began = entry.began ?? start }
        return Slice(number: entry.number, bytes: min(entry.left, bytesMax), start: start, arrival: start)
    }

    /// False if the slice's frame has been dropped.
    func expects(_ slice: Slice) -> Bool { small.first?.number == slice.number || large.first?.number == slice.number }

    /// Returns the frame that an expected slice completes.
    mutating func arrive(_ slice: Slice) -> Entry? {
        freeAt = slice.arrival
        let entry: Entry
        if small.first?.number == slice.number {
            small[0].left -= slice.bytes
            guard small[0].left == 0 else { return nil }
            entry = small.removeFirst()
        } else {
            large[0].left -= slice.bytes
            guard large[0].left == 0 else { return nil }
            entry = large.removeFirst()
        }
        account(entry, sign: -1)
        return entry
    }

    /// Drops the frames, and returns the senders that wait for them.
    mutating func clear(keepsBuffered: Bool) -> [Promise<Void>] {
        var kept: [Entry] = []
        var room = keepsBuffered ? Self.bufferBytes : 0
        for entry in small {
            room -= Self.weight(of: entry.frame)
            guard room >= 0 else { break }
            kept.append(entry)
        }
        let dropped = Array(small.dropFirst(kept.count)) + large
        small = kept
        large = []
        for entry in dropped { account(entry, sign: -1) }
        // A sender never waits for the network once its link is closed.
        return (kept + dropped).compactMap { $0.sender }
    }

    private mutating func account(_ entry: Entry, sign: Int) {
        let bytes = sign * Self.weight(of: entry.frame)
        if !entry.frame.isLarge { smallBytes += bytes }
        if entry.sender == nil { postedBytes += bytes }
    }
}
