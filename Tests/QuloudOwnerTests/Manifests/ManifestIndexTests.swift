import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

/// Halving finds what reading from the beginning finds, however records fall into parts.
@Suite struct ManifestIndexTests {
    private static let attributes = EntryAttributes(
        mode: 0o644, user: 0, group: 0, modifiedSeconds: 0, modifiedNanoseconds: 0)

    /// Folders three deep with files, some so large that their content goes on in further records.
    private static func records(_ random: inout SplitMix) throws -> [ManifestRecord] {
        var paths: Set<TreePath> = []
        for _ in 0..<60 {
            var path = TreePath.base
            for _ in 0...Int(random.next() % 3) {
                path = try #require(path.appending(Array("\(random.next() % 5)".utf8)))
                paths.insert(path)
            }
        }
        return paths.sorted().flatMap { path -> [ManifestRecord] in
            if paths.contains(where: { $0 != path && path.contains($0) }) { return [.directory(path, attributes)] }
            let more = random.next() % 4 == 0 ? Int(random.next() % 6) : 0
            return [.file(path, attributes, size: 1, [])] + Array(repeating: .more([]), count: more)
        }
    }

    @Test(arguments: 1...40) func halvingFindsWhatReadingFinds(seed: UInt64) async throws {
        var random = SplitMix(seed)
        let records = try Self.records(&random)
        var parts: [[ManifestRecord]] = []
        var rest = records[...]
        while !rest.isEmpty {
            let count = 1 + Int(random.next() % 4)
            parts.append(Array(rest.prefix(count)))
            rest = rest.dropFirst(count)
        }
        let index = ManifestIndex(parts: parts.count) { [parts] number in
            var writer = WireWriter()
            for record in parts[number] { record.write(to: &writer) }
            return try ManifestPart(writer.bytes)
        }
        let paths = records.compactMap(\.path)
        for path in paths {
            let found = try await index.record(at: try await index.first { $0 >= path })
            #expect(found?.path == path)
            let next = try await index.record(at: try await index.first { $0 > path && !path.contains($0) })
            #expect(next?.path == paths.first { $0 > path && !path.contains($0) })
        }
        for path in paths {
            var last = TreePath.base
            let telling = parts.indices.filter { part in
                parts[part].reduce(false) { isTelling, record in
                    last = record.path ?? last
                    return isTelling || path == last || path.contains(last) || last.contains(path)
                }
            }
            let chosen = try await index.parts(around: [path])
            #expect(chosen == chosen.sorted() && Set(telling).isSubset(of: chosen))
            // One more may be looked at, to see where the path ends.
            #expect(parts.count <= 16 || chosen.count <= telling.count + 1)
        }
        #expect(try await index.parts(around: paths) == Array(parts.indices))
        #expect(try await index.record(at: try await index.first { _ in false }) == nil)
        #expect(try await index.record(at: try await index.first { _ in true })?.path == paths.first)
    }
}
