import Glibc
import QuloudCore
import QuloudSystem

/// The work of a link's thread: it reads and writes in turns, and makes every call to the handlers.
final class LinkPump {
    private static let readBytesMax = 128 << 10
    private static let fragmentsMax = 8
    /// A small frame cannot overtake what is encrypted already. Batches therefore grow only while the line takes them
    /// faster than this.
    private static let batchTime: Duration = .milliseconds(5)

    private let stream: TLSStream
    private let control: LinkControl
    private var handlers: LinkControl.Handlers?

    private var assembler = FrameAssembler()
    private var record = [UInt8](repeating: 0, count: TLSStream.recordBytesMax)
    /// When the first bytes of the incomplete record, and of the incomplete large frame, arrived.
    private var recordBegan: ContinuousClock.Instant?
    private var largeBegan: ContinuousClock.Instant?

    private var plaintext: [UInt8] = []
    /// Of the frames that end in the stream's output.
    private var senders: [SendQueue.Sender] = []
    private var fragmentsPerBatch = 1
    private var lastBatch = ContinuousClock.now

    init(_ stream: TLSStream, _ control: LinkControl) {
        self.stream = stream
        self.control = control
    }

    /// Returns when the link has ended, and either `closed` has been called or no user is left to start the link.
    func run() {
        let ending = control.end(carry())
        stream.socket.close()
        for sender in senders + control.clearQueue() { sender.give(.failure(ending)) }
        while handlers == nil {
            // Read first: a link that is started and then released must still get its call.
            let isReleased = control.isReleased
            handlers = control.takeHandlers()
            guard handlers == nil, !isReleased else { break }
            if (try? control.poller.wait(for: [], until: nil)) == nil { usleep(100_000) }
        }
        handlers?.closed(ending)
    }

    /// Returns why the link ends.
    private func carry() -> LinkError {
        do throws(LinkError) {
            while true {
                if let ending = control.ending {
                    // Closing never waits, so it is no error if the socket does not take the last records.
                    try? writeLastRecords()
                    return ending
                }
                try turn()
            }
        } catch {
            return error
        }
    }

    private func turn() throws(LinkError) {
        if handlers == nil { handlers = control.takeHandlers() }
        try deliverInput()
        let wanted = Readiness(read: handlers != nil, write: stream.hasOutput || control.hasFrames)
        let ready = try LinkError.catching(with: stream.remote) { () throws(Errno) -> Readiness in
            try control.poller.wait(for: [(stream.socket, wanted)], until: nil)[0]
        }
        if ready.read { _ = try readOnce() }
        do throws(LinkError) {
            try writeBatch(isWritable: ready.write)
        } catch {
            // A peer that hung up may have sent frames before, or an alert that says why.
            if error == LinkError.hungUp(stream.remote) {
                while try readOnce() {}
            }
            throw error
        }
    }

    // MARK: Reading

    /// Returns whether anything came.
    private func readOnce() throws(LinkError) -> Bool {
        guard handlers != nil, control.ending == nil else { return false }
        guard try stream.fill(atMost: Self.readBytesMax) > 0 else { return false }
        try deliverInput()
        return true
    }

    private func deliverInput() throws(LinkError) {
        guard let handlers, stream.hasInput else { return }
        let arrival = ContinuousClock.now
        while stream.hasInput {
            let began = recordBegan ?? arrival
            recordBegan = began
            guard let count = try stream.decrypt(into: &record) else { return }
            recordBegan = nil
            for frame in try assemble(count) {
                var took = Duration.zero
                if frame.isLarge {
                    took = ContinuousClock.now - (largeBegan ?? began)
                    largeBegan = nil
                }
                guard control.ending == nil else { return }
                handlers.receive(frame, took)
            }
            if assembler.isInLargeFrame, largeBegan == nil { largeBegan = began }
        }
    }

    private func assemble(_ count: Int) throws(LinkError) -> [LinkFrame] {
        do throws(WireError) {
            return try record.withUnsafeBufferPointer { (bytes) throws(WireError) -> [LinkFrame] in
                try assembler.take(UnsafeRawBufferPointer(start: bytes.baseAddress, count: count))
            }
        } catch {
            throw LinkError(.garbled, "\(stream.remote) sent a bad frame: \(error)")
        }
    }

    // MARK: Writing

    /// Small frames go out as soon as the output is empty. Fragments also wait until the kernel has little to send.
    private func writeBatch(isWritable: Bool) throws(LinkError) {
        if isWritable { try flush() }
        guard !stream.hasOutput, control.ending == nil else { return }
        let batch = control.takeBatch(fragmentsMax: isWritable ? nextBatchSize() : 0)
        try encrypt(batch)
        try flush()
    }

    private func nextBatchSize() -> Int {
        let now = ContinuousClock.now
        let isFast = now - lastBatch < Self.batchTime
        lastBatch = now
        fragmentsPerBatch = isFast ? min(Self.fragmentsMax, fragmentsPerBatch * 2) : max(1, fragmentsPerBatch / 2)
        return fragmentsPerBatch
    }

    /// Sends what was posted just before `close`, as far as the socket takes it at once.
    private func writeLastRecords() throws(LinkError) {
        try encrypt(control.takeBatch(fragmentsMax: 0))
        stream.endOutput()
        try flush()
    }

    private func encrypt(_ batch: SendQueue.Batch) throws(LinkError) {
        senders += batch.senders
        plaintext.removeAll(keepingCapacity: true)
        for frame in batch.small { _ = frame.appendFragment(at: 0, to: &plaintext) }
        try stream.encrypt(plaintext)
        for (frame, offset) in batch.fragments {
            plaintext.removeAll(keepingCapacity: true)
            _ = frame.appendFragment(at: offset, to: &plaintext)
            try stream.encrypt(plaintext)
        }
    }

    private func flush() throws(LinkError) {
        try stream.flush()
        guard !stream.hasOutput else { return }
        for sender in senders { sender.give(.success(())) }
        senders = []
    }
}
