import Glibc
import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudSQLite

@Suite(.serialized) struct CopyTests {
    /// What a command works with beside a running node: whole, and of no consequence for the original.
    @Test func aCatalogInUseIsCopiedWhole() async throws {
        let folder = try TestFolder()
        let path = folder.path + "/catalog.sqlite"
        let catalog = try await SQLiteOwnerCatalog.open(at: path)
        try await catalog.setQuorum(to: 3)
        try Database.copy(path, to: folder.path + "/copy.sqlite")
        let copy = try await SQLiteOwnerCatalog.open(at: folder.path + "/copy.sqlite")
        try await copy.checkIntegrity()
        try await copy.setQuorum(to: 5)
        try await copy.close()
        try await catalog.checkIntegrity()
        try await catalog.close()
    }

    @Test func whatIsNotThereIsNamed() throws {
        let folder = try TestFolder()
        #expect(throws: DatabaseError.self) { try Database.copy(folder.path + "/none", to: folder.path + "/copy") }
    }

    /// Whoever can write into a folder that is backed up could else hold up the backup for hours.
    @Test(.timeLimit(.minutes(10))) func aPipeBesideADatabaseIsNotWaitedFor() throws {
        let folder = try TestFolder()
        let path = try foreignDatabase(in: folder)
        try #require(mkfifo(path + "-journal", 0o600) == 0)
        let error = #expect(throws: DatabaseCopyError.self) {
            try DatabaseDuplicate.make(of: Array(path.utf8), at: folder.path + "/copy", patience: .seconds(1))
        }
        #expect(error?.kind == .failed)
    }

    /// What a program wants of its values says nothing of the pages.
    @Test func aBrokenPromiseOfAProgramIsNoDamage() throws {
        let folder = try TestFolder()
        let path = try foreignDatabase(in: folder)
        try DatabaseDuplicate.make(of: Array(path.utf8), at: folder.path + "/copy", patience: .seconds(1))
    }

    /// With a value that its program forbids.
    private func foreignDatabase(in folder: TestFolder) throws -> String {
        let sql =
            "PRAGMA ignore_check_constraints = ON; CREATE TABLE t(x CHECK(x > 0)); INSERT INTO t VALUES(-1)"
        let path = folder.path + "/a.db"
        try Shell.run("python3 -c 'import sqlite3; sqlite3.connect(\"\(path)\").executescript(\"\(sql)\")'")
        return path
    }
}
