import QuloudCore

/// The owner's exchange with a delegate: it takes over the delegate's findings, and brings its list up to date.
/// The delegate's word only decides what is checked. A copy counts once its holder has proved it to the owner.
package struct DelegateSync: Sendable {
    package struct News: Sendable {
        package var proved = 0
        /// Copies at holders that are offline. They stay on the list until they can be checked.
        var open: [ChunkID: [NodeID]] = [:]
        /// Pages whose findings were not checked, and must not be overwritten yet.
        package var unread: Set<UInt64> = []
    }

    private let line: RepairLine
    private let tree: any SourceTree
    private var context: OwnerContext { line.context }
    /// A delegate can claim any amount of news, and must not keep the owner busy with it.
    private static let learningMax: Duration = .seconds(120)

    package init(_ line: RepairLine, tree: any SourceTree) { (self.line, self.tree) = (line, tree) }

    /// Hands over the token, or reports that the owner is online. Returns the marks of the delegate's pages.
    package func offer(_ head: HeadRecord? = nil) async throws -> [RepairPage.Mark] {
        let permit = head.map { HeadPermit.signed($0.bytes, for: line.token.id, by: context.keys.head) }
        guard case .marks(let marks) = try await ask(.offer(head: permit ?? [])) else { throw failure(nil) }
        return marks
    }

    package func learn(_ marks: [RepairPage.Mark]) async throws -> News {
        var news = News()
        news.unread = Set(marks.filter(\.hasNews).map(\.number))
        guard !news.unread.isEmpty else { return news }
        let present = try await RollCall(context).run().present
        let start = context.time.uptime
        for number in news.unread.sorted() where context.time.uptime - start < Self.learningMax {
            guard case .page(let page) = try await ask(.readPage(number)) else { throw failure(nil) }
            try await learn(page, present: present, &news)
            news.unread.remove(number)
        }
        return news
    }

    private func learn(_ page: RepairPage, present: Set<NodeID>, _ news: inout News) async throws {
        let ids = page.entries.map(\.permit.chunk)
        func unknown(_ entry: RepairPage.Entry, _ replicas: [ChunkID: [Replica]]) -> [NodeID] {
            entry.added.filter { node in !replicas[entry.permit.chunk, default: []].contains { $0.node == node } }
        }
        let before = try await context.catalog.replicas(of: ids)
        let doubted = page.entries.flatMap { entry in
            before[entry.permit.chunk, default: []].filter { !entry.holders.contains($0.node) }
        }
        try await context.catalog.apply(doubted.map { ReplicaChange($0, .hasten(to: context.time.now)) })
        let claimed = page.entries.filter { !present.isDisjoint(with: unknown($0, before)) }.map(\.permit.chunk)
        var unlisted = UnlistedCopies(context, SourceResealer(context, tree: tree))
        try await unlisted.learn(context.catalog.chunks(claimed).values.sorted { $0.id < $1.id })
        let after = try await context.catalog.replicas(of: ids)
        for entry in page.entries {
            let left = unknown(entry, after)
            news.proved += max(0, unknown(entry, before).count - left.count)
            let open = left.filter { !present.contains($0) && !context.attendance.retired.contains($0) }
            if !open.isEmpty, after[entry.permit.chunk] != nil { news.open[entry.permit.chunk] = open }
        }
    }

    /// Sends the pages that differ, and removes the others. Returns what the list has.
    package func send(over marks: [RepairPage.Mark], _ news: News) async throws -> (chunks: Int, pieces: Int) {
        var left = Dictionary(marks.map { ($0.number, $0) }, uniquingKeysWith: { $1 })
        var (chunks, pieces) = (0, 0)
        var list = RepairList(context)
        while let pages = try await list.next() {
            try Task.checkCancellation()
            for (number, rows) in pages {
                chunks += rows.count { $0.copies > 0 }
                pieces += rows.count { $0.copies == 0 }
                let mark = left.removeValue(forKey: number)
                let digest = RepairPage.digest(rows.map { ($0.chunk.id, $0.copies, $0.holders) })
                guard mark?.digest != digest || mark?.hasNews == true, !news.unread.contains(number) else { continue }
                var page = RepairPage(number, try await list.entries(of: rows, for: line.token.id))
                for (index, row) in rows.enumerated() { page.entries[index].added = news.open[row.chunk.id] ?? [] }
                if page.mark != mark { try await write(page, over: mark) }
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
        return Failure(
            .failed, "the delegate refuses: \(refusal.text)", hint: "ask its operator, or choose another member")
    }
}
