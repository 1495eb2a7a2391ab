import QuloudCore
import Synchronization

extension LinkedHolderFabric: StreamingFabric {
    struct StreamedChunk: Hashable {
        let chunk: ChunkID
        let postbox: Postbox
    }

    private struct Stream: Sendable {
        let request: StreamRequest
        let bytes: Int
        let session: LinkSession
        let id: UInt32

        var responses: [(chunk: StreamedChunk, id: UInt32)] {
            let postbox = Postbox(session.peer, request.mailbox)
            return request.responses(to: id).map { (StreamedChunk(chunk: $0.chunk, postbox: postbox), $0.id) }
        }
    }

    package func expect(_ requests: [(request: StoreRequest, member: NodeID)]) -> @Sendable () -> Void {
        let byOwner = Dictionary(grouping: requests, by: \.member).sorted { $0.key < $1.key }
        let streams = byOwner.flatMap { owner, own in beginStreams(for: own.map(\.request), from: owner) }
        return { [self] in streams.forEach(end) }
    }

    /// The chunk, if it was asked for in a stream and came. Otherwise it is to be asked for by itself.
    func takeStreamed(_ chunk: ChunkID, from postbox: Postbox) async -> [UInt8]? {
        let key = StreamedChunk(chunk: chunk, postbox: postbox)
        guard let (session, id) = state.withLock({ $0.streamed.removeValue(forKey: key) }) else { return nil }
        guard let response = try? await session.response(id, timeout: LinkPace.longest) else {
            // The chunks behind it would each be waited for in vain too.
            state.withLock { state in state.streamed = state.streamed.filter { $0.value.session !== session } }
            return nil
        }
        guard case .answer(let bytes) = response.message else { return nil }
        let now = links.time.uptime
        state.withLock { $0.paces.note(bytes.count, took: response.took, from: .node(session.peer), now: now) }
        return bytes
    }

    private func beginStreams(for requests: [StoreRequest], from owner: NodeID) -> [Stream] {
        // A limit on downloads is kept by asking late.
        guard let session = links.sessions(with: owner).first(where: { $0.hasPeer(.stream) }),
            session.isLocal || limits.down.rate() == nil
        else { return [] }
        let now = links.time.uptime
        let chosen = state.withLock { state -> [(request: StreamRequest, bytes: Int)] in
            guard state.paces.isAmple(owner, now: now) else { return [] }
            let chosen = StreamRule.streams(for: requests, room: state.streamRoom)
            state.streamRoom -= chosen.reduce(0) { $0 + $1.bytes }
            return chosen
        }
        return chosen.compactMap { begin($0.request, bytes: $0.bytes, on: session) }
    }

    private func begin(_ request: StreamRequest, bytes: Int, on session: LinkSession) -> Stream? {
        guard let id = try? session.begin(request) else {
            state.withLock { $0.streamRoom += bytes }
            return nil
        }
        let stream = Stream(request: request, bytes: bytes, session: session, id: id)
        state.withLock { state in
            for response in stream.responses { state.streamed[response.chunk] = (session, response.id) }
        }
        return stream
    }

    private func end(_ stream: Stream) {
        stream.session.end(stream.request, id: stream.id)
        state.withLock { state in
            state.streamRoom += stream.bytes
            // A repeated ticket may have put the chunk into another stream.
            for response in stream.responses where state.streamed[response.chunk]?.id == response.id {
                state.streamed[response.chunk] = nil
            }
        }
    }
}
