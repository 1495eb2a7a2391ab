import FoundationEssentials

/// A report with lists that grow with the data. As one line of JSON, a million entries would cost the daemon gigabytes,
/// so they follow the report's outline in batches, list by list. An empty batch ends a list.
protocol LongReport: Codable {
    /// The same for the report and for its outline.
    var lists: [ReportList<Self>] { get }
}

/// One list of a report.
struct ReportList<Report> {
    static var batchSize: Int { 1000 }

    let count: (Report) -> Int
    let clear: (inout Report) -> Void
    let encode: (Report, Range<Int>) throws -> Data
    /// Returns how many entries the batch had.
    let append: (Data, inout Report) throws -> Int

    init<Entry: Codable>(_ path: WritableKeyPath<Report, [Entry]>) {
        count = { $0[keyPath: path].count }
        clear = { $0[keyPath: path] = [] }
        encode = { try JSONEncoder().encode(Array($0[keyPath: path][$1])) }
        append = { batch, report in
            let entries = try JSONDecoder().decode([Entry].self, from: batch)
            report[keyPath: path] += entries
            return entries.count
        }
    }
}

extension LongReport {
    var needsBatches: Bool { lists.contains { $0.count(self) > ReportList<Self>.batchSize } }

    var outline: Self {
        var outline = self
        for list in lists { list.clear(&outline) }
        return outline
    }

    /// Passes on each batch, until `send` returns false.
    func batches(_ send: (Data) async -> Bool) async throws {
        for list in lists {
            let (count, size) = (list.count(self), ReportList<Self>.batchSize)
            for start in stride(from: 0, to: count, by: size) {
                guard await send(try list.encode(self, start..<Swift.min(start + size, count))) else { return }
            }
            guard await send(try list.encode(self, 0..<0)) else { return }
        }
    }

    /// The whole report, from its outline and the batches that follow.
    func joined(from nextBatch: () throws -> Data) throws -> Self {
        var report = self
        for list in lists {
            while try list.append(nextBatch(), &report) > 0 {}
        }
        return report
    }
}
