internal import QuloudCore

/// How frames get from one end of a link to the other.
extension SimulatedNetwork {
    struct Handlers: Sendable {
        let receive: @Sendable (LinkFrame, Duration) -> Void
        let closed: @Sendable (LinkError) -> Void
    }

    struct Arrival: Sendable {
        let frame: LinkFrame
        let took: Duration
    }

    enum Call: Sendable {
        case receive(Handlers, Arrival)
        case closed(Handlers, LinkError)
    }

    struct End: Sendable {
        let host: Host
        let peer: Host
        var queue = SimulatedSendQueue()
        var isCarrying = false
        var inbox: [Arrival] = []
        var isDelivering = false
        var isStarted = false
        /// From `start` until `closed` is called.
        var handlers: Handlers?
        var received = 0
        var acknowledged = 0
        var ending: LinkError?
        var isReleased = false

        var progress: UInt64 { UInt64(received + acknowledged) }
        var isOpen: Bool { ending == nil }
        /// Before `start`, only a socket's buffer takes bytes.
        var hasRoom: Bool { isStarted || received < 128 << 10 }
        var isFinished: Bool { isReleased && handlers == nil }
    }

    private static let sliceBytesMax = 16 << 10

    // MARK: What a link's user does

    func nodeIfOpen(_ number: Int) -> NodeID? {
        guard let end = ends[number], end.isOpen else { return nil }
        return end.host.node
    }

    mutating func start(_ number: Int, _ handlers: Handlers) {
        precondition(ends[number]?.isStarted == false, "a link is started once")
        ends[number]?.isStarted = true
        ends[number]?.handlers = handlers
        startDelivering(number)
        startCarrying(number ^ 1)
    }

    mutating func enqueue(_ frame: LinkFrame, from sender: Promise<Void>?, at number: Int) {
        if let ending = ends[number]?.ending {
            if let sender { effects.append(.failed(sender, ending)) }
            return
        }
        let now = self.now
        let isBuffered = ends[number]?.queue.append(frame, from: sender, now: now) ?? false
        if isBuffered, let sender { effects.append(.taken(sender)) }
        if ends[number]?.queue.isOverfull == true {
            finish(number, LinkError(.closed, "closed a link whose peer does not keep up with reading"))
        }
        startCarrying(number)
    }

    mutating func withdraw(_ sender: Promise<Void>, at number: Int) { ends[number]?.queue.withdraw(sender) }

    mutating func close(end number: Int) {
        ends[number]?.inbox = []
        guard ends[number]?.isOpen == true else { return }
        finish(number, LinkError(.closed, "this node closed the link"), keepsBuffered: true)
    }

    mutating func release(_ number: Int) {
        close(end: number)
        ends[number]?.isReleased = true
        removeIfFinished(number)
    }

    /// Ends one side. The other side learns of it when this side has nothing left to carry.
    mutating func finish(_ number: Int, _ reason: LinkError, keepsBuffered: Bool = false) {
        let ending = ends[number]?.ending ?? reason
        ends[number]?.ending = ending
        let senders = ends[number]?.queue.clear(keepsBuffered: keepsBuffered) ?? []
        for sender in senders { effects.append(.failed(sender, ending)) }
        startDelivering(number)
        startCarrying(number)
    }

    private mutating func removeIfFinished(_ number: Int) {
        guard ends[number]?.isFinished == true, ends[number ^ 1]?.isFinished == true else { return }
        ends[number] = nil
        ends[number ^ 1] = nil
    }

    // MARK: Carrying

    /// The task ends by itself if the way is blocked, and whatever clears the way calls this again.
    mutating func startCarrying(_ number: Int) {
        guard !isClosed, hasNews(number), ends[number]?.isCarrying == false else { return }
        let now = self.now
        ends[number]?.isCarrying = true
        ends[number]?.queue.freeAt = now
        effects.append(.carry(number))
    }

    /// Frames, or that it has closed.
    private func hasNews(_ number: Int) -> Bool {
        guard let end = ends[number] else { return false }
        return end.isOpen ? !end.queue.isEmpty : ends[number ^ 1]?.isOpen == true
    }

    private func passes(from sender: Host, to receiver: Host) -> Bool {
        isRunning(sender) && isRunning(receiver) && !isStalled(from: sender.node, to: receiver.node)
    }

    /// Books the lines for the next slice. Nil ends the task that carries.
    mutating func nextSlice(from number: Int) -> SimulatedSendQueue.Slice? {
        let slice = bookSlice(from: number)
        if slice == nil { ends[number]?.isCarrying = false }
        return slice
    }

    private mutating func bookSlice(from number: Int) -> SimulatedSendQueue.Slice? {
        guard hasNews(number), let host = ends[number]?.host, let peer = ends[number]?.peer else { return nil }
        guard isRunning(host), !isStalled(from: host.node, to: peer.node) else { return nil }
        guard isRunning(peer) else {
            // A machine that has started again does not know the connection.
            if machines[peer.address]?.isOn == true, !isStalled(from: peer.node, to: host.node) {
                finish(number, LinkError(.closed, "the peer reset the link"))
            }
            return nil
        }
        guard ends[number]?.queue.isEmpty == false else {
            finish(number ^ 1, LinkError(.closed, "the peer closed the link"))
            return nil
        }
        guard ends[number ^ 1]?.isOpen == true, ends[number ^ 1]?.hasRoom == true else { return nil }
        let bytesMax = sliceBytes(from: host, to: peer)
        guard var slice = ends[number]?.queue.nextSlice(bytesMax: bytesMax) else { return nil }
        let sent = machines[host.address]?.upload.book(slice.bytes, from: slice.start) ?? slice.start
        let received = machines[peer.address]?.download.book(slice.bytes, from: slice.start) ?? slice.start
        slice.arrival = max(sent, received)
        return slice
    }

    /// At most a quarter of a second's worth, so that `progress` rises on the slowest line too.
    private func sliceBytes(from sender: Host, to receiver: Host) -> Int {
        let upload: Double = machines[sender.address]?.upload.rate ?? .infinity
        let download: Double = machines[receiver.address]?.download.rate ?? .infinity
        return max(1, Int(min(Double(Self.sliceBytesMax), upload / 4, download / 4)))
    }

    /// A slice that meets a stall is lost, and is carried again after it.
    mutating func arrive(_ slice: SimulatedSendQueue.Slice, from number: Int) {
        guard let host = ends[number]?.host, let peer = ends[number]?.peer, passes(from: host, to: peer),
            ends[number]?.queue.expects(slice) == true, ends[number ^ 1]?.isOpen == true
        else { return }
        machines[host.address]?.upload.carried += slice.bytes
        machines[peer.address]?.download.carried += slice.bytes
        ends[number ^ 1]?.received += slice.bytes
        if passes(from: peer, to: host) { ends[number]?.acknowledged += slice.bytes }
        guard let entry = ends[number]?.queue.arrive(slice) else { return }
        if let sender = entry.sender { effects.append(.taken(sender)) }
        guard entry.frame.body.count <= LinkFrame.bodyMax else {
            finish(number ^ 1, LinkError(.garbled, "the peer sent a frame of \(entry.frame.body.count) bytes"))
            return
        }
        let elapsed: Duration = slice.arrival - (entry.began ?? slice.start)
        let took: Duration = entry.frame.isLarge ? max(elapsed, Duration.microseconds(1)) : Duration.zero
        ends[number ^ 1]?.inbox.append(Arrival(frame: entry.frame, took: took))
        startDelivering(number ^ 1)
    }

    // MARK: Delivering

    private mutating func startDelivering(_ number: Int) {
        guard let end = ends[number], end.handlers != nil, !end.isDelivering else { return }
        guard !end.inbox.isEmpty || !end.isOpen else { return }
        ends[number]?.isDelivering = true
        effects.append(.deliver(number))
    }

    /// Nil ends the task that delivers.
    mutating func nextCall(at number: Int) -> Call? {
        guard let handlers = ends[number]?.handlers else { return nil }
        if let arrival = ends[number]?.inbox.first {
            _ = ends[number]?.inbox.removeFirst()
            return .receive(handlers, arrival)
        }
        ends[number]?.isDelivering = false
        guard let ending = ends[number]?.ending else { return nil }
        ends[number]?.handlers = nil
        removeIfFinished(number)
        return .closed(handlers, ending)
    }
}
