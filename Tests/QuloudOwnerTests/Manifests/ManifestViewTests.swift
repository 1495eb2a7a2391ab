import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

/// The streaming views agree with a plain model of the files, however records fall into parts.
@Suite struct ManifestViewTests {
    /// A file with one segment per number, or a hard link to an earlier file.
    private struct File: Equatable {
        var mode: UInt16 = 0o644
        var content: [UInt8] = []
        var original: TreePath?
    }
    private typealias Files = [TreePath: File]

    private static let segmentSize = 10

    private static func files(_ random: inout SplitMix) throws -> Files {
        var files: Files = [:]
        var originals: [TreePath] = []
        for number in 100..<160 {
            let path = try #require(TreePath(Array("\(number)".utf8)))
            if random.next() % 5 == 0, !originals.isEmpty {
                files[path] = File(original: originals[Int(random.next() % UInt64(originals.count))])
            } else {
                files[path] = File(content: (0..<random.next() % 9).map { _ in UInt8(random.next() % 200) })
                originals.append(path)
            }
        }
        return files
    }

    private static func resolved(_ path: TreePath, in files: Files) -> File? {
        guard let original = files[path]?.original else { return files[path] }
        var file = files[original]
        file?.original = original
        return file
    }

    private static func segment(_ number: Int, _ value: UInt8) -> Segment {
        let digest = SHA256.hash([value])
        let chunk = ChunkRef(
            id: ChunkID(digest), epoch: EpochID(1), contentKey: digest, plainSize: segmentSize, sealedSize: 100)
        return Segment(
            fileOffset: Int64(number * segmentSize), length: segmentSize, chunk: chunk, chunkOffset: 0, digest: digest)
    }

    /// Encoded parts, cut by content as a backup cuts them, so that similar manifests share most.
    private static func parts(of files: Files) -> [[UInt8]] {
        var parts: [[UInt8]] = []
        var writer = WireWriter()
        for (path, file) in files.sorted(by: { $0.key < $1.key }) {
            let segments = file.content.enumerated().map { segment($0.offset, $0.element) }
            let attributes = EntryAttributes(
                mode: file.mode, user: 0, group: 0, modifiedSeconds: 0, modifiedNanoseconds: 0)
            let size = Int64(segments.count * segmentSize)
            var records = [ManifestRecord.file(path, attributes, size: size, Array(segments.prefix(1)))]
            records += segments.dropFirst().map { ManifestRecord.more([$0]) }
            if let original = file.original { records = [.hardLink(path, original: original)] }
            for record in records {
                var one = WireWriter()
                record.write(to: &one)
                writer.put(raw: one.bytes)
                if SHA256.hash(one.bytes).bytes[0] % 4 == 0 { parts.append(writer.take()) }
            }
        }
        return writer.bytes.isEmpty ? parts : parts + [writer.bytes]
    }

    private static func index(_ parts: [[UInt8]]) -> ManifestIndex {
        ManifestIndex(parts: parts.count) { try ManifestPart(parts[$0]) }
    }

    @Test(arguments: 1...40) func aComparisonFindsEveryChangeOnce(seed: UInt64) async throws {
        var random = SplitMix(seed)
        var old = try Self.files(&random)
        var new = old
        let paths = old.keys.sorted()
        for path in paths where random.next() % 6 == 0 {
            let isLinkedTo = old.values.contains { $0.original == path }
            switch random.next() % 4 {
            case 0 where !isLinkedTo: new[path] = nil
            case 1 where !isLinkedTo: old[path] = nil
            case 2: new[path]?.mode = 0o600
            default: if new[path]?.content.popLast() != nil { new[path]?.content.append(255) }
            }
        }
        let expected = paths.compactMap { path -> String? in
            let (before, after) = (Self.resolved(path, in: old), Self.resolved(path, in: new))
            guard before != after else { return nil }
            guard let before, let after else { return "\(path) \(after == nil ? "removed" : "added")" }
            return "\(path) \(before.content == after.content ? "attributes" : "content")"
        }
        let (before, after) = (Self.parts(of: old), Self.parts(of: new))
        var merge = ManifestMerge(Self.index(before), Self.index(after)) { before[$0] == after[$1] }
        var found: [String] = []
        try await merge.run { difference in
            let entry = try #require(difference.after ?? difference.before)
            found.append("\(entry.path) \(difference.change)")
        }
        #expect(found == expected)
    }

    @Test func identicalManifestsAreComparedWithoutReadingThem() async throws {
        let unreadable = ManifestIndex(parts: 5) { _ in throw ManifestError.damaged }
        var merge = ManifestMerge(unreadable, unreadable) { $0 == $1 }
        try await merge.run { Issue.record("a difference: \($0)") }
    }

    @Test(arguments: 1...10) func pagesHoldEveryEntryAndSegmentOnce(seed: UInt64) async throws {
        var random = SplitMix(seed)
        let files = try Self.files(&random)
        let index = Self.index(Self.parts(of: files))
        var expected: [String] = []
        for (path, file) in files.sorted(by: { $0.key < $1.key }) {
            expected.append("\(path)")
            expected += file.content.enumerated().map { "\(Self.segment($0.offset, $0.element))" }
        }
        var found: [String] = []
        var position: ContentsPage.Position?
        repeat {
            var walk = try await ContentsWalk(.base, in: index, from: position)
            for step in try await walk.plan(chunksMax: 1 + Int(random.next() % 5)) {
                switch step {
                case .entry(let status): found.append("\(status.entry.path)")
                case .segment(let segment): found.append("\(segment)")
                }
            }
            position = walk.position
        } while position != nil
        #expect(found == expected)
    }
}
