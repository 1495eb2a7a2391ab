import QuloudCore

/// The frames that wait to be written to a link.
struct SendQueue: Sendable {
    /// Tells a sender what became of its frame.
    typealias Sender = Handoff<Result<Void, LinkError>>

    /// What is encrypted and written in one go: whole small frames, then fragments of large ones.
    struct Batch: Sendable {
        var small: [LinkFrame] = []
        var fragments: [(frame: LinkFrame, offset: Int)] = []
        /// Of the frames that end in this batch.
        var senders: [Sender] = []
    }

    private struct Entry: Sendable {
        let frame: LinkFrame
        /// Nil if the frame was posted.
        let sender: Sender?

        /// Roughly the memory that it takes, which is not nothing for an empty frame.
        var cost: Int { frame.body.count + 64 }
    }

    private static let postedBytesMax = 8 << 20
    /// Per batch, so that a flood of small frames leaves turns for reading and for large frames.
    private static let smallBytesMax = 64 << 10

    private var small: [Entry] = []
    private var large: [Entry] = []
    /// How much of the first large frame has been taken.
    private var offset = 0
    /// Other frames need no limit, because their senders wait.
    private var postedBytes = 0

    var hasSmall: Bool { !small.isEmpty }
    var hasLarge: Bool { !large.isEmpty }
    var isOverfull: Bool { postedBytes > Self.postedBytesMax }
    var senders: [Sender] { (small + large).compactMap { $0.sender } }

    mutating func append(_ frame: LinkFrame, from sender: Sender?) {
        let entry = Entry(frame: frame, sender: sender)
        if sender == nil { postedBytes += entry.cost }
        if frame.isLarge { large.append(entry) } else { small.append(entry) }
    }

    /// Drops the sender's frame, unless a part of it has been taken.
    mutating func withdraw(_ sender: Sender) {
        small.removeAll { $0.sender === sender }
        if let index = large.firstIndex(where: { $0.sender === sender }), index > 0 || offset == 0 {
            large.remove(at: index)
        }
    }

    /// The large frame that has begun is sent again from its start.
    mutating func restartLarge() { offset = 0 }

    mutating func takeBatch(fragmentsMax: Int, withSmall: Bool) -> Batch {
        var batch = Batch()
        var bytes = 0
        while withSmall, batch.small.count < small.count, bytes < Self.smallBytesMax {
            let entry = small[batch.small.count]
            bytes += entry.cost
            batch.small.append(entry.frame)
            finish(entry, in: &batch)
        }
        small.removeFirst(batch.small.count)
        while batch.fragments.count < fragmentsMax, let entry = large.first {
            batch.fragments.append((frame: entry.frame, offset: offset))
            offset += LinkFrame.fragmentMax
            guard offset >= entry.frame.body.count else { continue }
            offset = 0
            large.removeFirst()
            finish(entry, in: &batch)
        }
        return batch
    }

    private mutating func finish(_ entry: Entry, in batch: inout Batch) {
        if let sender = entry.sender { batch.senders.append(sender) } else { postedBytes -= entry.cost }
    }
}
