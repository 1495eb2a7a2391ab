import QuloudCore
import QuloudRuntime

/// The owner's exchange with a delegate: it takes over the delegate's findings, and brings its list up to date.
/// The delegate's word only decides what is checked. A copy counts once its holder has proved it to the owner.
package struct DelegateSync: Sendable {
    package struct News: Sendable {
        package var proved = 0
        /// Copies at holders that are offline or busy. They stay on the list until they can be checked.
        var open: [ChunkID: [NodeID]] = [:]
        /// Pages whose findings were not checked, and must not be overwritten yet.
        package var unread: Set<UInt64> = []
    }

    private let line: RepairLine
    private var context: OwnerContext { line.context }
    /// A delegate can claim any amount of news, and must not keep the owner busy with it.
    private static let learningMax: Duration = .seconds(120)

    package init(_ line: RepairLine) { self.line = line }

    /// Hands over the token, or reports that the owner is online. Returns the marks of the delegate's pages.
    /// - Parameter known: an earlier result, so that only the sections that have changed since are read.
    package func offer(_ head: HeadRecord? = nil, known: [RepairPage.Mark] = []) async throws -> [RepairPage.Mark] {
        let permit = head.map { HeadPermit.signed($0.bytes, for: line.token.id, by: context.keys.head) } ?? []
        guard try await hasSections() == true else { return try await marks(.offer(head: permit)) }
        let before = PageMarks(known)
        let unchanged = Dictionary(uniqueKeysWithValues: before.summary.map { ($0.number, $0) })
        var all: [RepairPage.Mark] = []
        for section in try await marks(.offerBySection(head: permit)) {
            let kept = unchanged[section.number] == section ? before.sections[section.number] : nil
            if let kept { all += kept } else { all += try await marks(.readSection(section.number)) }
            guard all.count <= Limits.repairPagesMax else { throw failure(.noSpace) }
        }
        return all
    }

    /// Throws if the list is too long for this delegate, before any of it is sent.
    package func requireRoom(rebuildsPieces: Bool) async throws {
        guard let hasSections = try await hasSections() else { throw failure(nil) }
        let summary = try await context.catalog.summary()
        guard hasSections || !rebuildsPieces else {
            throw Failure(
                .failed, "the delegate runs an older release, which cannot rebuild pieces",
                hint: "upgrade it, or choose another member")
        }
        let pieces = summary.chunksInPieces * (context.settings.pieces?.total ?? 2)
        let perPage = rebuildsPieces ? RepairPage.entriesWithRecipesMax : RepairPage.entriesMax
        guard (summary.chunks + pieces) / perPage >= (hasSections ? Limits.repairPagesMax : Limits.repairMarksMax)
        else { return }
        throw Failure(
            .failed, "\(Wording.count(summary.chunks, "chunk")) are more than this delegate's list can hold",
            hint: hasSections ? "split the data between two owners" : "upgrade the delegate, or choose another member")
    }

    /// Nil if the delegate has never told its version.
    private func hasSections() async throws -> Bool? {
        let delegate = line.token.terms.delegate
        if let known = try await context.profiles()[delegate] { return known.has(.packs) }
        return await Greeting(context).ask([delegate])[delegate]?.has(.packs)
    }

    private func marks(_ action: RepairRequest.Action) async throws -> [RepairPage.Mark] {
        guard case .marks(let marks) = try await ask(action) else { throw failure(nil) }
        return marks
    }

    package func learn(_ marks: [RepairPage.Mark]) async throws -> News {
        var news = News()
        news.unread = Set(marks.filter(\.hasNews).map(\.number))
        guard !news.unread.isEmpty else { return news }
        var present = try await RollCall(context).run().present
        var awaited = try await context.holdingNodes().union(context.destinations.nodes(where: \.isRemoved))
        let start = context.time.uptime
        for number in news.unread.sorted() where context.time.uptime - start < Self.learningMax {
            guard case .page(let page) = try await ask(.readPage(number)) else { throw failure(nil) }
            // A holder that has nothing but restored copies has not been waited for yet.
            let unheard = Set(page.entries.flatMap(\.added)).subtracting(present).subtracting(awaited)
            if !unheard.isEmpty { present.formUnion(try await RollCall(context).run(expecting: unheard).present) }
            awaited.formUnion(unheard)
            try await learn(page, present: present, &news)
            news.unread.remove(number)
        }
        return news
    }

    private func learn(_ page: RepairPage, present: Set<NodeID>, _ news: inout News) async throws {
        let ids = page.entries.map(\.permit.chunk)
        var chunks = try await context.catalog.chunks(ids)
        let replicas = try await context.catalog.replicas(of: ids)
        var reported: [NodeID: [CatalogChunk]] = [:]
        var doubted: [Replica] = []
        for entry in page.entries {
            guard let chunk = chunks.removeValue(forKey: entry.permit.chunk) else { continue }
            let counting = replicas[chunk.id, default: []].filter(\.state.counts)
            doubted += counting.filter { !entry.holders.contains($0.node) }
            guard chunk.pieces == nil else { continue }
            for node in Set(entry.added).subtracting(counting.map(\.node)) { reported[node, default: []].append(chunk) }
        }
        try await context.catalog.apply(doubted.map { ReplicaChange($0, .hasten(to: context.time.now)) })
        let known = try await context.catalog.nodes().filter { present.contains($0.id) && $0.agreementKey.isUsable }
        for (node, chunks) in reported.sorted(by: { $0.key < $1.key }) where !context.destinations[node].isRemoved {
            var open = Set(chunks.map(\.id))
            if let holder = known.first(where: { $0.id == node }) {
                let result = try await verify(chunks, at: holder)
                news.proved += result.proved
                open = result.open
            }
            for chunk in open { news.open[chunk, default: []].append(node) }
        }
    }

    /// Records the reported copies that their holder proves.
    /// - Returns: also the copies that it has neither proved nor failed.
    private func verify(_ chunks: [CatalogChunk], at holder: KnownNode) async throws -> (
        proved: Int, open: Set<ChunkID>
    ) {
        var challenges: [Challenge] = []
        for batch in ProofBatch.all(of: chunks, at: holder, in: context) {
            challenges += try await batch.aggregateChallenges(in: context)
        }
        let result = Latest((proved: 0, open: Set(chunks.map(\.id))))
        _ = try await ProofRun(context: context, isPatient: true).run(challenges) { response in
            let decided = response.verdicts.filter { $0.evidence != .excuse }
            let proved = try await context.record(proved: decided.filter { !$0.isTrashed }, at: holder)
            result.update {
                $0.proved += proved.count
                $0.open.subtract(decided.map(\.chunk.id))
            }
        }
        return result.value
    }

    /// Sends the pages that differ, and removes the others.
    /// - Parameter recipes: set if the delegate may rebuild pieces.
    /// - Returns: the chunks and pieces on the list that the delegate can repair, and the pieces that it cannot.
    package func send(
        over marks: [RepairPage.Mark], _ news: News, recipes: RecipeMaker? = nil
    ) async throws -> (chunks: Int, pieces: Int) {
        var left = Dictionary(marks.map { ($0.number, $0) }, uniquingKeysWith: { $1 })
        var (chunks, pieces) = (0, 0)
        var list = RepairList(context, rebuildsPieces: recipes != nil)
        while let pages = try await list.next() {
            try Task.checkCancellation()
            for (number, wanted) in pages {
                let mark = left.removeValue(forKey: number)
                let digest = RepairPage.digest(wanted.map { ($0.chunk.id, $0.copies, $0.holders) })
                var rows = wanted
                if mark?.digest != digest || mark?.hasNews == true, !news.unread.contains(number) {
                    rows = try await recipes?.complete(rows, onPage: number, isListed: mark != nil) ?? rows
                    var page = RepairPage(number, try await list.entries(of: rows, for: line.token.id))
                    for (index, row) in rows.enumerated() {
                        page.entries[index].added = Array(
                            news.open[row.chunk.id, default: []].prefix(RepairPage.holdersMax))
                    }
                    if page.mark != mark { try await write(page, over: mark) }
                }
                chunks += rows.count { $0.copies > 0 }
                pieces += rows.count { $0.chunk.piece != nil && $0.copies == 0 }
            }
        }
        for number in left.keys.sorted() where !news.unread.contains(number) {
            try await write(RepairPage(number, []), over: left[number])
        }
        return (chunks, pieces)
    }

    private func write(_ page: RepairPage, over mark: RepairPage.Mark?) async throws {
        guard try await ask(.writePage(page, seen: mark?.digest ?? 0)) == .done else { throw failure(nil) }
    }

    private func ask(_ action: RepairRequest.Action) async throws -> RepairResponse {
        guard let response = try await line.ask(line.token.terms.delegate, action) else { throw failure(nil) }
        if case .refused(let reason) = response { throw failure(reason) }
        return response
    }

    private func failure(_ refusal: RepairRefusal?) -> Failure {
        guard let refusal else {
            return Failure(
                .fabricUnreachable, "the delegate does not respond",
                hint: "check that its daemon is running with the holder role; older releases cannot be delegates")
        }
        guard refusal != .overQuota else {
            return Failure(
                .failed,
                "the delegate refuses: the list is larger than your quota or its [holder] capacity (over_quota)",
                hint: "ask its operator to raise that, or choose another member")
        }
        return Failure(
            .failed, "the delegate refuses: \(refusal.text)", hint: "ask its operator, or choose another member")
    }
}
