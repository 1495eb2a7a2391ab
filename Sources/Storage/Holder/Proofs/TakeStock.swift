import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Lists what this node keeps for a member. For owners before 0.4 it also goes through all of that, window by window, and proves it by sums that grow from one to the next. How far it came
/// is kept, so that neither a restart nor an answer that was lost costs more than a window.
struct TakeStock: Sendable {
    let context: HolderContext
    /// Nobody waits longer for an answer.
    private static let readingMax: Duration = .seconds(150)
    private static let pageSize = 64

    init(_ context: HolderContext) { self.context = context }

    func answer(_ question: Question) async throws -> [UInt8]? {
        let request = try StockRequest.parse(question.request)
        try context.router.requireFresh(request.context, in: question)
        guard !context.ignoresChallenges() else { return nil }
        guard let member = question.sender else { return nil }
        let turn = HoldingKey(member.value)
        try context.router.admit(request.context, in: question, from: member.value)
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
        if request.wish == .storedNames { return try await storedNames(after: request.after, tag) }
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

    /// Packs are in order of name, and the chunks of each in order of id.
    private func storedNames(after last: ChunkID?, _ tag: [UInt8]) async throws -> StockResponse.Content {
        var pack: PackID?
        var names: [ChunkID] = []
        func add(_ holdings: [Holding], after last: ChunkID? = nil) {
            let own = holdings.filter { $0.memberTag == tag && $0.state == .stored }.map(\.chunk)
            names += own.filter { chunk in last.map { chunk > $0 } ?? true }.sorted()
        }
        if let last {
            pack = try await context.index.holdings(of: [last])[last]?.first { $0.memberTag == tag }?.place.pack
            guard let pack else { return .unknown }
            add(try await context.index.holdings(in: [pack]), after: last)
        }
        while names.count < StockResponse.namesMax {
            guard let next = try await context.index.packs(.after(pack), limit: 1).first?.pack else {
                return .names(names, isAll: true)
            }
            add(try await context.index.holdings(in: [next]))
            pack = next
        }
        return .names(Array(names.prefix(StockResponse.namesMax)), isAll: false)
    }

    private func read(_ record: inout StockRecord, _ tag: [UInt8]) async throws -> StockWindow {
        let (deadline, before) = (context.time.uptime + Self.readingMax, context.time.now)
        var tally = Tally(seed: record.seed, node: context.keys.id, sums: record.now)
        tally.window.last = record.end
        while true {
            let page = try await context.index.stock(
                of: tag, after: tally.window.last, before: before, limit: Self.pageSize)
            let isAll = await read(page, into: &tally, until: deadline)
            tally.window.isEnd = isAll && page.count < Self.pageSize
            guard isAll, !tally.window.isEnd else { break }
        }
        record.advance(tally.window, tally.sums, to: tally.window.last)
        return tally.window
    }

    /// Several at a time, so that the disk works while the processor does: sums do not depend on the order. False when the window is full first.
    private func read(_ page: [Holding], into tally: inout Tally, until deadline: Duration) async -> Bool {
        // At a given pace each that was begun would make the answer later.
        let width = context.settings.auditRate == nil ? 4 : 1
        return await withTaskGroup(of: Read.self) { group in
            var (waiting, open) = (page[...], 0)
            while true {
                while open < min(width, StockWindow.troublesMax - tally.window.troubles.count),
                    context.time.uptime <= deadline, let holding = waiting.popFirst()
                {
                    group.addTask { await read(holding) }
                    (open, tally.window.last) = (open + 1, holding.chunk)
                }
                guard let next = await group.next() else { return waiting.isEmpty }
                open -= 1
                tally.add(next)
            }
        }
    }

    private func read(_ holding: Holding) async -> Read {
        guard let terms = context.terms(of: holding) else { return Read(chunk: holding.chunk, bytes: .damaged) }
        return Read(chunk: holding.chunk, bytes: await context.readToProve(holding, terms))
    }
}

private struct Read: Sendable {
    let chunk: ChunkID
    let bytes: HeldBytes
}

/// A window while it is read.
private struct Tally {
    let seed: Bytes32
    let node: NodeID
    var sums: ProofSums
    var window = StockWindow()

    mutating func add(_ read: Read) {
        let trouble: ProofAnswer? =
            switch read.bytes {
            case .damaged: .damaged
            case .missing: .missing
            case .unreadable: .busy
            case .sealed(let sealed):
                sealed.withUnsafeBytes { sums.add($0, read.chunk, seed: seed, node: node) } ? nil : .busy
            }
        if let trouble { return window.troubles.append(StockWindow.Trouble(read.chunk, trouble)) }
        window.count += 1
        window.digest.add(read.chunk)
    }
}
