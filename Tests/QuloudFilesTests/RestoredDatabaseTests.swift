import Glibc
import QuloudCore
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudFiles

/// What lies beside a database when it comes back.
@Suite struct RestoredDatabaseTests {
    @Test(arguments: [true, false]) func whatWasWrittenSinceIsSetAside(overwrite: Bool) async throws {
        try await TestFolder.with { folder in
            for name in ["state.db", "state.db-wal"] { try folder.file(name, "x") }
            let tree = try FileRestoreTree(root: folder.path, overwrite: overwrite)
            #expect(await tree.setAsideLogs(of: try .of("state.db")).count == 1)
            #expect(try folder.names() == ["state.db", "state.db-wal" + (overwrite ? ".before-restore" : "")])
            #expect(await tree.setAsideLogs(of: try .of("other.db")).isEmpty)
        }
    }

    @Test func aSecondRestoreKeepsTheLogThatTheFirstSetAside() async throws {
        try await TestFolder.with { folder in
            for name in ["state.db", "state.db-wal", "state.db-wal.before-restore"] { try folder.file(name, "x") }
            _ = try await FileRestoreTree(root: folder.path, overwrite: true).setAsideLogs(of: .of("state.db"))
            #expect(try folder.names() == ["state.db", "state.db-wal.before-restore", "state.db-wal.before-restore.2"])
        }
    }

    /// Nothing is at the place before somebody says so, and nothing stays beside it.
    @Test func aFileIsLookedAtBeforeItComesToItsPlace() async throws {
        try await TestFolder.with { folder in
            let path = try TreePath.of("srv/state.db")
            for overwrite in [false, true] {
                let scratch = try FileRestoreScratch(for: folder["state.db"], overwrite: overwrite)
                try await scratch.tree.makeDirectory(.of("srv"))
                let file = SmallFile(path: path, content: [1, 2], attributes: plainAttributes(mode: 0o640))
                _ = try await scratch.tree.makeFiles([file])[0].get()
                #expect(try folder.names().contains("state.db") == overwrite)
                let found = try FileDescriptor.open(scratch.place(of: path), O_RDONLY)
                #expect(try found.read(at: 0, count: 9) == [1, 2])
                if overwrite {
                    // A program has the old one open: its log is always newer than the restore.
                    try folder.file("state.db-wal", "of the old one")
                    try folder.file("state.db-shm", "")
                }
                let notes = try await scratch.publish(path)
                #expect(notes.count == (overwrite ? 1 : 0), "\(notes)")
                withExtendedLifetime(scratch) {}
            }
            #expect(try folder.content("state.db") == "\u{1}\u{2}")
            let error = #expect(throws: TreeError.self) {
                _ = try FileRestoreScratch(for: folder["state.db"], overwrite: false)
            }
            #expect(error?.kind == .exists)
            #expect(try folder.names() == ["state.db", "state.db-wal.before-restore"])
        }
    }
}
