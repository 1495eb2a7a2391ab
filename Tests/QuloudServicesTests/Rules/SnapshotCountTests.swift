import QuloudCore
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A snapshot's size and number of files are those of what it restores, whatever was read and discarded.
@Suite(.virtualTime) struct SnapshotCountTests {
    private func expectTrueCounts(in home: Home) async throws {
        let report = try await home.backUp()
        let restored = try await home.restored()
        #expect(report.problems > 0)
        #expect(report.files == restored.count)
        #expect(Int(report.bytes) == restored.values.reduce(0) { $0 + $1.count })
    }

    /// As a dump does whose program dies.
    @Test func aReadThatFailsHalfwayDoesNotCount() async throws {
        try await Home.with { home in
            home.tree.write("/home/dump.sql", testBytes(3_000_000))
            home.tree.beforeRead { [tree = home.tree] path, offset in
                if path == "/home/dump.sql", offset > 0 { tree.deny(path) }
            }
            defer { home.tree.beforeRead { _, _ in } }
            try await expectTrueCounts(in: home)
        }
    }

    @Test(arguments: [false, true]) func aDamagedDatabaseCountsOnce(hasGoodVersion: Bool) async throws {
        try await Home.with { home in
            func write(pages: Int) {
                let content = testBytes(pages * InMemoryDatabases.pageSize - InMemoryDatabases.header.count)
                home.tree.write("/home/app.db", InMemoryDatabases.header + content)
                home.time.pass(.seconds(3600))
            }
            if hasGoodVersion {
                write(pages: 300)
                try await home.backUp()
            }
            write(pages: 400)
            home.databases.failChecks(with: DatabaseCopyError(.damaged, "page 3"))
            try await expectTrueCounts(in: home)
        }
    }
}
