import QuloudCore
import QuloudSystem

/// A link as its users hold it. Its thread does not refer to this object, so releasing it closes the link.
final class TLSLink: Link {
    let peer: NodeID
    let remote: Endpoint
    let control: LinkControl

    /// Takes over a stream that has finished its handshake.
    init(_ stream: TLSStream, peer: NodeID, isPunched: Bool = false) throws(LinkError) {
        // Where the first packets have crossed, the kernel has measured only a part of the round trip.
        TCPTuning.prepareForLoss(stream.socket.number, isDistant: isPunched)
        let control = try LinkError.catching(with: stream.remote) { () throws(Errno) -> LinkControl in
            let control = LinkControl(poller: try Poller(), socket: stream.socket, remote: stream.remote)
            try SystemThread.start { LinkPump(stream, to: peer, isPunched: isPunched, control).run() }
            return control
        }
        self.peer = peer
        remote = stream.remote
        self.control = control
    }

    deinit {
        close()
        control.release()
    }

    var progress: UInt64 { control.progress }

    func start(
        receive: @escaping @Sendable (LinkFrame, _ took: Duration) -> Void,
        closed: @escaping @Sendable (LinkError) -> Void
    ) {
        control.start(LinkControl.Handlers(receive: receive, closed: closed))
    }

    func post(_ frame: LinkFrame) {
        if let error = sizeError(frame) {
            control.end(error)
        } else {
            // If the link has ended, `closed` says so.
            _ = control.enqueue(frame, from: nil)
        }
    }

    func send(_ frame: LinkFrame) async throws(LinkError) {
        defer { withExtendedLifetime(self) {} }
        if let error = sizeError(frame) { throw error }
        guard !Task.isCancelled else { throw cancelled }
        let sender = SendQueue.Sender()
        if let error = control.enqueue(frame, from: sender) { throw error }
        guard let result = await sender.value() else {
            control.withdraw(sender)
            throw cancelled
        }
        try result.get()
    }

    func spread(by flow: EvenFlow) { control.spread(by: flow) }

    func close() { control.end(LinkError(.closed, "this node closed the link to \(remote)")) }

    private var cancelled: LinkError { LinkError(.closed, "sending to \(remote) was cancelled") }

    private func sizeError(_ frame: LinkFrame) -> LinkError? {
        guard frame.body.count > LinkFrame.bodyMax else { return nil }
        return LinkError(
            .garbled, "cannot send \(frame.body.count) bytes in a frame: the limit is \(LinkFrame.bodyMax)")
    }
}
