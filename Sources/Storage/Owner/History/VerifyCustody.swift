import QuloudCore
import QuloudCrypto

/// Reads the whole custody log and compares it with all that was noted and signed of it.
package struct VerifyCustody: Sendable {
    package struct Result: Sendable, Equatable {
        package let book: CustodyBook
        /// What is not as it was written; empty when all is well.
        package let places: [CustodyPlace]
    }

    private let context: OwnerContext
    private static let batch = 1024

    package init(_ context: OwnerContext) { self.context = context }

    /// - Throws: `CustodyError.unlearnt` while some of the log is not here.
    package func run() async throws -> Result {
        let book = try await context.catalog.custody()
        guard book.missing.isEmpty else { throw CustodyError.unlearnt }
        var check = CustodyCheck(book)
        while check.frontier.size < book.log.size, !check.isOver {
            try Task.checkCancellation()
            let left = min(UInt64(Self.batch), book.log.size - check.frontier.size)
            let leaves = try await context.catalog.leaves(from: check.frontier.size, limit: Int(left))
            let noted = try await context.catalog.hashes(of: CustodyCheck.nodes(over: leaves))
            let size = check.frontier.size
            check.take(leaves, noted: noted)
            guard check.frontier.size > size else { break }
        }
        if book.log.size > 0 { check.finish(checkpoint: book.log.checkpoint(by: context.keys).encoded) }
        var places: [CustodyPlace] = []
        for place in check.places { places.append(await located(place, book.log)) }
        return Result(book: book, places: places)
    }

    /// The log lies in chunks, too, which tell where an entry was changed.
    private func located(_ place: CustodyPlace, _ log: CustodyLog) async -> CustodyPlace {
        guard case .entry(let index, nil) = place, let copy = try? await copy(of: index, log),
            let here = try? await context.catalog.leaves(from: index, limit: 1).first, here.index == index,
            here.bytes != copy
        else { return place }
        return .entry(index, byte: zip(here.bytes, copy).prefix { $0 == $1 }.count)
    }

    private func copy(of index: UInt64, _ log: CustodyLog) async throws -> [UInt8]? {
        let fetcher = ChunkFetcher(context)
        let place = Int(index % UInt64(CustodyLeaves.count))
        if index < log.tail {
            let chunks = try await log.shelf.content(open: fetcher.bytes).leaves
            let entries = try CustodyLeaves.decode(try await fetcher.bytes(chunks[Int(index) / CustodyLeaves.count]))
            return entries.indices.contains(place) ? entries[place] : nil
        }
        guard let head = try await context.catalog.head() else { return nil }
        let content = try context.keys.content(of: head)
        let tail = try await fetcher.snapshotList(in: content).custody.tail
        return tail.indices.contains(place) ? tail[place] : nil
    }
}
