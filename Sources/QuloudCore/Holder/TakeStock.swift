import QuloudCrypto

/// Goes through all that this node keeps for a member, window by window, and proves it by sums that grow from one to the next. How far it came
/// is kept, so that neither a restart nor an answer that was lost costs more than a window.
struct TakeStock: Sendable {
    let context: HolderContext
    /// Nobody waits longer for an answer.
    private static let readingMax: Duration = .seconds(150)
    private static let pageSize = 32

    init(_ context: HolderContext) { self.context = context }

    func answer(_ question: Question, replays: ReplayCache) async throws -> [UInt8]? {
        let request = try StockRequest.parse(question.request)
        try request.context.check(at: context.keys.id, question: question, now: context.time.now)
        guard let member = question.sender else { return nil }
        let turn = HoldingKey(member.value)
        try replays.admit(request.context, by: [turn], from: question.sender, now: context.time.now)
        let tag = context.keys.memberTag(member)
        // One after the other: who asks again waits for what was asked before, and hears the same.
        let content = try await context.changes.changing([turn]) { () async throws -> StockResponse.Content in
            try await self.content(request, tag)
        }
        return StockResponse(node: context.keys.id, time: context.time.now, content).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }

    private func content(_ request: StockRequest, _ tag: [UInt8]) async throws -> StockResponse.Content {
        if request.wish == .names {
            let (after, before) = (request.after, context.time.now)
            let page = try await context.index.stock(
                of: tag, after: after, before: before, limit: StockResponse.namesMax)
            return .names(page.map(\.chunk), isAll: page.count < StockResponse.namesMax)
        }
        var record = StockRecord(seed: request.seed, after: request.after)
        if request.wish != .begin {
            let kept = try await context.index.stockRecord(of: tag).flatMap { try? StockRecord(encoded: $0) }
            guard let kept, kept.seed == request.seed else { return .unknown }
            record = kept
        }
        if request.wish == .sums { return record.sums(upTo: request.after).map { .sums($0) } ?? .unknown }
        if let window = record.window, record.start == request.after { return .window(window) }
        guard record.end == request.after else { return .unknown }
        let window = try await read(&record, tag)
        try await context.index.keep(stockRecord: record.encoded, of: tag)
        return .window(window)
    }

    private func read(_ record: inout StockRecord, _ tag: [UInt8]) async throws -> StockWindow {
        let (start, before) = (context.time.uptime, context.time.now)
        var (window, sums) = (StockWindow(), record.now)
        var position = record.end
        while true {
            let page = try await context.index.stock(of: tag, after: position, before: before, limit: Self.pageSize)
            var isFull = false
            for holding in page where !isFull {
                if let trouble = await add(holding, to: &sums, record.seed) {
                    window.troubles.append(StockWindow.Trouble(holding.chunk, trouble))
                } else {
                    window.count += 1
                    window.digest.add(holding.chunk)
                }
                position = holding.chunk
                isFull =
                    context.time.uptime - start > Self.readingMax || window.troubles.count >= StockWindow.troublesMax
            }
            (window.last, window.isEnd) = (
                position, page.count < Self.pageSize && position == page.last?.chunk ?? position
            )
            guard !window.isEnd, !isFull else { break }
        }
        record.advance(window, sums, to: position)
        return window
    }

    /// Why it could not be added; `nil` when it was.
    private func add(_ holding: Holding, to sums: inout ProofSums, _ seed: Bytes32) async -> ProofAnswer? {
        guard let terms = try? HoldingTerms.open(holding.sealedTerms[...], by: context.keys, key: holding.key) else {
            return .damaged
        }
        switch await context.readToProve(holding, terms) {
        case .damaged: return .damaged
        case .missing: return .missing
        case .unreadable: return .busy
        case .sealed(let sealed):
            let (chunk, node) = (holding.chunk, context.keys.id)
            return sealed.withUnsafeBytes { sums.add($0, chunk, seed: seed, node: node) } ? nil : .busy
        }
    }
}
