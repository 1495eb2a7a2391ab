internal import QuloudCore

/// One end of a link in `SimulatedLinks`. Releasing it closes the link, as with TLS.
final class SimulatedLink: Link {
    let peer: NodeID
    let remote: Endpoint
    private let network: SimulatedLinks
    private let end: Int

    init(_ network: SimulatedLinks, end: Int, peer: NodeID, remote: Endpoint) {
        self.network = network
        self.end = end
        self.peer = peer
        self.remote = remote
    }

    deinit {
        let end = self.end
        network.change { $0.release(end) }
    }

    var progress: UInt64 { network.change { $0.ends[end]?.progress ?? 0 } }

    func start(
        receive: @escaping @Sendable (LinkFrame, _ took: Duration) -> Void,
        closed: @escaping @Sendable (LinkError) -> Void
    ) {
        let handlers = SimulatedNetwork.Handlers(receive: receive, closed: closed)
        network.change { $0.start(end, handlers) }
    }

    func post(_ frame: LinkFrame) {
        if let error = sizeError(frame) {
            network.change { $0.finish(end, error) }
        } else {
            submit(frame, from: nil)
        }
    }

    func send(_ frame: LinkFrame) async throws(LinkError) {
        defer { withExtendedLifetime(self) {} }
        let cancelled = LinkError(.closed, "sending to \(remote) was cancelled")
        if let error = sizeError(frame) { throw error }
        guard !Task.isCancelled else { throw cancelled }
        let sender = Promise<Void>()
        submit(frame, from: sender)
        do {
            try await sender.value()
        } catch {
            network.change { $0.withdraw(sender, at: end) }
            let reason: LinkError = (error as? LinkError) ?? cancelled
            throw reason
        }
    }

    func spread(by flow: EvenFlow) {}

    func close() { network.change { $0.close(end: end) } }

    private func sizeError(_ frame: LinkFrame) -> LinkError? {
        guard frame.body.count > LinkFrame.bodyMax else { return nil }
        return LinkError(.garbled, "cannot send \(frame.body.count) bytes in a frame")
    }

    private func submit(_ frame: LinkFrame, from sender: Promise<Void>?) {
        var fate = LinkFate.pass
        if let node = network.change({ $0.nodeIfOpen(end) }) {
            fate = network.cross(LinkCrossing(from: node, to: peer, frame: frame))
        }
        switch fate {
        case .pass: network.change { $0.enqueue(frame, from: sender, at: end) }
        case .replace(let other): network.change { $0.enqueue(other, from: sender, at: end) }
        case .duplicate:
            network.change { network -> Void in
                network.enqueue(frame, from: sender, at: end)
                // The copy has a sender too, so that it does not count against the limit on posted frames.
                network.enqueue(frame, from: Promise<Void>(), at: end)
            }
        case .drop: sender?.fulfil(.success(()))
        case .delay(let delay):
            sender?.fulfil(.success(()))
            Task { [network, end] in
                try? await network.time.sleep(for: delay)
                network.change { $0.enqueue(frame, from: Promise<Void>(), at: end) }
            }
        }
    }
}
