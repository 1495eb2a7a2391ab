import QuloudCore
import QuloudLinks
import QuloudTestKit
import Synchronization

/// One end of a link. It shows the oracle each frame that its node sends, as the crossing that it is on the relay.
/// Only an end can tell which request a response belongs to, since ids are per link.
final class WatchedLink: Link {
    /// As it arrived, which is not always as it was sent.
    private struct Request: Sendable {
        /// What the answer to it is. `.frame` where two requests came with one id.
        var answer: Crossing.Kind
        let isOfRemovedMember: Bool
    }
    private struct State {
        var requests: [UInt32: Request] = [:]
        var isOpen = true
    }

    private let inner: any Link
    private let node: NodeID
    private let oracle: LinkOracle
    private let processEnd: Done
    private let number: Int
    private let state = Mutex(State())

    init(_ inner: any Link, of node: NodeID, oracle: LinkOracle, processEnd: Done) {
        self.inner = inner
        self.node = node
        self.oracle = oracle
        self.processEnd = processEnd
        number = oracle.opensLink()
    }

    var peer: NodeID { inner.peer }
    var remote: Endpoint { inner.remote }
    var progress: UInt64 { inner.progress }

    func start(
        receive: @escaping @Sendable (LinkFrame, _ took: Duration) -> Void,
        closed: @escaping @Sendable (LinkError) -> Void
    ) {
        inner.start(
            receive: { [self] frame, took in
                note(received: frame)
                receive(frame, took)
            },
            closed: { [self] error in
                // A process that ends has to close its links itself.
                if !processEnd.isSet { end() }
                closed(error)
            })
    }

    func post(_ frame: LinkFrame) {
        note(sent: frame)
        inner.post(frame)
    }

    func send(_ frame: LinkFrame) async throws(LinkError) {
        note(sent: frame)
        try await inner.send(frame)
    }

    func spread(by flow: EvenFlow) { inner.spread(by: flow) }

    func close() {
        end()
        inner.close()
    }

    private func end() {
        let wasOpen = state.withLock { state in
            defer { state.isOpen = false }
            return state.isOpen
        }
        if wasOpen { oracle.closesLink() }
    }

    private func address(of frame: LinkFrame) -> ReturnAddress { ReturnAddress("link.\(number).\(frame.id)") }

    private func note(received frame: LinkFrame) {
        guard let message = try? LinkMessage.parse(frame) else { return }
        let answer: Crossing.Kind
        var ids = [frame.id]
        switch message {
        case .question(let kind, _): answer = .answer(kind)
        case .get: answer = .fetched
        case .stream(let stream): (answer, ids) = (.fetched, stream.responses(to: frame.id).map(\.id))
        default: return
        }
        let request = Request(answer: answer, isOfRemovedMember: oracle.isRemoved(peer))
        state.withLock { state -> Void in
            for id in ids {
                let isRepeated = state.requests[id] != nil
                if isRepeated { state.requests[id]?.answer = .frame } else { state.requests[id] = request }
            }
        }
        // The oracle checks the bytes that come back against the chunk that the holder was asked for.
        if case .question(.retrieve, let bytes) = message {
            oracle.see(Crossing(.question(.retrieve), bytes, node: node, returnAddress: address(of: frame)))
        }
    }

    private func note(sent frame: LinkFrame) {
        let (isOpen, request) = state.withLock { ($0.isOpen, $0.requests[frame.id]) }
        guard isOpen else { return }
        let message: LinkMessage? = try? LinkMessage.parse(frame)
        switch message {
        case .question(let kind, let bytes)?:
            oracle.see(Crossing(.question(kind), bytes, node: peer, sender: node))
        case .answer(let bytes)?:
            let kind = request?.answer ?? .frame
            oracle.see(Crossing(kind, bytes, node: node, returnAddress: address(of: frame), sender: node))
            oracle.responds(node, to: peer, wasRemoved: request?.isOfRemovedMember == true)
            if !bytes.isEmpty { oracle.count(answer: kind) }
        case .directions(let directions)?:
            oracle.see(Crossing(.frame, frame.body, sender: node))
            oracle.responds(node, to: peer, wasRemoved: request?.isOfRemovedMember == true)
            if directions == .relay { oracle.reach(.sentToRelay) }
        default: oracle.see(Crossing(.frame, frame.body, sender: node))
        }
    }
}
