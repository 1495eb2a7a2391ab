import QuloudCore
import QuloudSystem

/// The sending half of a link's thread. Small frames go out as soon as the output is empty. Fragments also wait until
/// the kernel has little to send, and both the line and the upload limit have room.
final class LinkWriter {
    private static let fragmentsMax = 16
    /// A small frame cannot overtake what is encrypted already. Batches therefore grow only while the line takes them
    /// faster than this.
    private static let batchTime: Duration = .milliseconds(5)

    private let strands: StrandBundle
    private let control: LinkControl
    var pace = LinePace(at: LinePace.now)
    var widening = WideningRule()
    private let isPaced: Bool
    private let hasBBR: Bool

    private var plaintext: [UInt8] = []
    /// Of the frames that end in the first connection's output.
    private(set) var senders: [SendQueue.Sender] = []
    private var fragmentsPerBatch = 1
    private var lastBatch = ContinuousClock.now
    private var fragmentsAllowed = 0
    /// The upload limit as of the last `measure`.
    private var limit: (flow: EvenFlow, rate: Double)?
    /// When to measure a full line again, because no poll reports acknowledgements.
    private(set) var deadline: ContinuousClock.Instant?

    init(_ strands: StrandBundle, _ control: LinkControl) {
        self.strands = strands
        self.control = control
        isPaced = strands.first.stream.remote.ip.scope != .loopback
        hasBBR = TCPTuning.usesBBR(strands.first.stream.socket.number)
    }

    private var stream: TLSStream { strands.first.stream }

    /// Call it before each poll. Returns whether the link needs more connections.
    func measure() -> Bool {
        deadline = nil
        fragmentsAllowed = control.hasLargeFrames ? fragmentsWithinLimit() : 0
        // By the round trip alone, a link would starve for as long as its peer uploads.
        guard pace.hasEcho, fragmentsAllowed > 0 else { return false }
        let now = LinePace.now
        let reading = strands.reading
        let room = pace.room(reading, at: now)
        fragmentsAllowed = min(fragmentsAllowed, Self.fragments(for: room))
        if room == 0 { deadline = .now + .seconds(min(reading.roundTrip, SendWindow.target) / 8) }
        guard !hasBBR, pace.isDistant else { return false }
        return widening.wantsMore(reading, isQueueing: pace.isQueueing, strands: strands.all.count, at: now)
    }

    private func fragmentsWithinLimit() -> Int {
        limit = nil
        guard let flow = control.flow, let rate = flow.rate else { return .max }
        limit = (flow, rate)
        let room = flow.room(at: rate)
        if room.bytes == 0 { deadline = .now + room.wait }
        return Self.fragments(for: room.bytes)
    }

    private static func fragments(for bytes: Int) -> Int {
        (bytes + TLSStream.recordBytesMax - 1) / TLSStream.recordBytesMax
    }

    func hasWork(for strand: Strand) -> Bool {
        strand.stream.hasOutput || fragmentsAllowed > 0 && strands.mayCarry(strand)
            || strand === strands.first && control.hasSmallFrames
    }

    func write() throws(LinkError) {
        for strand in strands.all where strand.isWritable { try strand.stream.flush() }
        releaseSenders()
        guard control.ending == nil else { return }
        if !stream.hasOutput {
            let takesFragments = strands.first.isWritable && !strands.isStriping && fragmentsAllowed > 0
            try encrypt(control.takeBatch(fragmentsMax: takesFragments ? min(fragmentsAllowed, nextBatchSize()) : 0))
            try stream.flush()
        }
        if strands.isStriping { try writeStripes() }
        releaseSenders()
    }

    /// Sends what was posted just before `close`, as far as the socket takes it at once.
    func writeLastRecords() throws(LinkError) {
        try encrypt(control.takeBatch(fragmentsMax: 0))
        stream.endOutput()
        try stream.flush()
        releaseSenders()
    }

    private func writeStripes() throws(LinkError) {
        let ready = strands.all.filter { $0.takesStripe && strands.mayCarry($0) }
        for strand in ready.prefix(fragmentsAllowed) {
            let batch = control.takeBatch(fragmentsMax: 1, withSmall: false)
            guard let (frame, offset) = batch.fragments.first else { return }
            senders += batch.senders
            try mark(on: strand.stream, withFragments: true)
            takeFragment(of: frame, at: offset)
            try strands.stripe(plaintext, onto: strand)
            try strand.stream.flush()
        }
    }

    private func nextBatchSize() -> Int {
        let now = ContinuousClock.now
        let isFast = now - lastBatch < Self.batchTime
        lastBatch = now
        fragmentsPerBatch = isFast ? min(Self.fragmentsMax, fragmentsPerBatch * 2) : max(1, fragmentsPerBatch / 2)
        return fragmentsPerBatch
    }

    private func encrypt(_ batch: SendQueue.Batch) throws(LinkError) {
        guard !batch.small.isEmpty || !batch.fragments.isEmpty else { return }
        senders += batch.senders
        plaintext.removeAll(keepingCapacity: true)
        for frame in batch.small { _ = frame.appendFragment(at: 0, to: &plaintext) }
        try stream.encrypt(plaintext)
        try mark(on: stream, withFragments: !batch.fragments.isEmpty)
        for (frame, offset) in batch.fragments {
            takeFragment(of: frame, at: offset)
            try stream.encrypt(plaintext)
        }
    }

    private func takeFragment(of frame: LinkFrame, at offset: Int) {
        plaintext.removeAll(keepingCapacity: true)
        _ = frame.appendFragment(at: offset, to: &plaintext)
        if pace.hasEcho { pace.spend(plaintext.count) }
        if let limit { limit.flow.spend(plaintext.count, at: limit.rate) }
        if isPaced { Uplink.shared.count(plaintext.count) }
    }

    private func mark(on stream: TLSStream, withFragments: Bool) throws(LinkError) {
        guard isPaced, let mark = pace.mark(withFragments: withFragments && pace.hasEcho, at: LinePace.now) else {
            return
        }
        try stream.encrypt(mark.encoded)
    }

    private func releaseSenders() {
        guard !stream.hasOutput else { return }
        for sender in senders { sender.give(.success(())) }
        senders = []
    }
}
