import QuloudCore

/// The last resorts, for a chunk that no holder has returned in the usual time.
extension ChunkFetcher {
    /// Asks again, for a while, the nodes that could not read it.
    func askBusy<Value: Sendable>(
        for chunk: ChunkHandle, _ search: inout Search, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value? {
        var busy = search.busy
        while true {
            busy = busy.filter(context.silence.waits(forBusy:))
            guard !busy.isEmpty else { return nil }
            try await context.time.sleep(for: .seconds(2))
            var again = Search(size: search.size)
            for node in busy.sorted() {
                guard case .success(let value) = try await ask(node, for: chunk, NodeSilence.first, &again, body) else {
                    continue
                }
                context.silence.note(recovered: node)
                return value
            }
            busy = again.busy
        }
    }

    /// Over the relay, a slow holder looks like a silent one, and each repeated request makes it slower. So its line is
    /// left to drain, and then gets the time that the slowest would need.
    func askSlow<Value: Sendable>(
        _ replicas: [Replica], for chunk: ChunkHandle, _ search: inout Search,
        _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value? {
        let silent = replicas.filter { $0.state.counts && !search.refusing.contains($0.node) }.map(\.node)
        for node in silent where context.silence.mayHaveBacklog(node) {
            if context.silence.beginsWait(for: node) {
                let text =
                    "waiting for node \(node.short), which is slow or frozen; no other holder has returned the data"
                context.broker.tell(Note(.holderSlow, text))
            }
            while context.silence.mayHaveBacklog(node), await Greeting(context).isUnresponsive(node) {
                try await context.time.sleep(for: .seconds(5))
            }
            // Another chunk may be ahead of this one.
            let patience = NodeSilence.first + NodeSilence.timeOnSlowestLine(search.size + Limits.sealedChunkSizeMax)
            if case .success(let value) = try await ask(node, for: chunk, patience, &search, body) { return value }
        }
        return nil
    }
}
