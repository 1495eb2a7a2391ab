import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    @Suite struct BrowseTests {
        @Test func anyPartOfAFileCanBeRead() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                let piece = testBytes(700_000, seed: 7)
                owner.tree.writeSparse(
                    "/home/holes", size: 5_000_000, pieces: [(offset: 100_000, bytes: piece), (3_000_001, piece)])
                owner.tree.link("/home/twin", to: "/home/holes")
                let snapshot = try await owner.backup().snapshot
                var whole = [UInt8](repeating: 0, count: 5_000_000)
                whole.replaceSubrange(100_000..<800_000, with: piece)
                whole.replaceSubrange(3_000_001..<3_700_001, with: piece)
                let browser = SnapshotBrowser(owner.context)
                let ranges = [
                    (0, 10), (99_990, 20), (799_990, 2_300_000), (4_999_999, 5), (5_000_000, 5), (0, 9_000_000),
                ]
                for name in ["home/holes", "home/twin"] {
                    let path = try #require(TreePath(Array(name.utf8)))
                    for (offset, count) in ranges {
                        let read = try await browser.read(path, in: snapshot, at: Int64(offset), count: count)
                        #expect(read == Array(whole.dropFirst(offset).prefix(count)), "\(name) \(offset) \(count)")
                    }
                }
            }
        }

        @Test func aFileThatIsOneHoleDoesNotShowTheNextFile() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.writeSparse("/home/a", size: 1_000_000, pieces: [])
                owner.tree.write("/home/b", [1, 2, 3])
                let snapshot = try await owner.backup().snapshot
                let path = try #require(TreePath(Array("home/a".utf8)))
                #expect(
                    try await SnapshotBrowser(owner.context).read(path, in: snapshot, at: 0, count: 3) == [0, 0, 0])
            }
        }

        @Test func aFolderShowsWhatIsDirectlyInIt() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                for name in ["a/x/1", "a/x/2", "a/y", "a-b", "b"] { owner.tree.write("/home/\(name)", [1]) }
                let snapshot = try await owner.backup().snapshot
                let browser = SnapshotBrowser(owner.context)
                func names(_ path: String, isDeep: Bool = false, after: String? = nil) async throws -> [String] {
                    let folder = path.isEmpty ? TreePath.base : try #require(TreePath(Array(path.utf8)))
                    let last = try after.map { try #require(TreePath(Array($0.utf8))) }
                    return try await browser.entries(of: folder, in: snapshot, isDeep: isDeep, after: last)
                        .map(\.path.description)
                }
                #expect(try await names("") == ["home"])
                #expect(try await names("home") == ["home/a", "home/a-b", "home/b"])
                #expect(try await names("home", after: "home/a") == ["home/a-b", "home/b"])
                #expect(
                    try await names("home/a", isDeep: true) == ["home/a/x", "home/a/x/1", "home/a/x/2", "home/a/y"])
                #expect(
                    try await names("home/a", isDeep: true, after: "home/a/x") == [
                        "home/a/x/1", "home/a/x/2", "home/a/y",
                    ])
                #expect(try await names("home/b") == [])
            }
        }

        /// What a rate lets through in a minute, whoever asks, is what it says.
        @Test func aRateIsKept() async throws {
            try await World.with(holders: 0) { world, _ in
                let limit = RateLimit(world.time) { 1_000_000 }
                let start = world.time.uptime
                try await withThrowingTaskGroup(of: Void.self) { group in
                    for _ in 0..<60 { group.addTask { try await limit.pass(1_000_000) } }
                    try await group.waitForAll()
                }
                let took = (world.time.uptime - start).inSeconds
                #expect(took >= 58.9 && took < 90, "\(took)")
            }
        }
    }
}
