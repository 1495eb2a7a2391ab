import Foundation
import Glibc
import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudSQLite

/// Copies of databases that programs use in ways of their own.
@Suite struct DuplicateTests {
    private let folder: TestFolder
    private var path: String { folder.path + "/application/state.db" }
    private var names: [String] {
        (try? FileManager.default.contentsOfDirectory(atPath: folder.path + "/application")) ?? []
    }

    init() throws {
        folder = try TestFolder()
        try Shell.run("mkdir '\(folder.path)/application'")
    }

    /// Has Python run this with an open database `d`.
    private func python(_ text: String, besideUs: Bool = false) throws {
        let script = "import sqlite3, os, signal; d = sqlite3.connect('\(path)', isolation_level=None)\n" + text
        try script.write(toFile: folder.path + "/script.py", atomically: true, encoding: .utf8)
        try Shell.run("python3 '\(folder.path)/script.py'" + (besideUs ? " >/dev/null 2>&1 &" : ""))
        // Times that tell of a change.
        usleep(50_000)
    }

    /// - Returns: how many rows the copy has.
    private func copy(patience: Duration = .seconds(10)) throws -> Int {
        let target = folder.path + "/copy"
        try DatabaseDuplicate.make(of: Array(path.utf8), at: target, patience: patience)
        try DatabaseDuplicate.check(Array(target.utf8))
        try Shell.run(
            "python3 -c \"import sqlite3; print(sqlite3.connect('\(target)').execute('select count(*) from t').fetchone()[0])\""
                + " > '\(folder.path)/count'")
        let text = try String(contentsOfFile: folder.path + "/count", encoding: .utf8)
        return try #require(Int(text.filter(\.isNumber)))
    }

    /// As browsers do it: nobody else gets in as long as they run.
    @Test(arguments: ["wal", "delete"]) func heldByOneProgram(mode: String) throws {
        let (ready, end) = (folder.path + "/ready", folder.path + "/end")
        try python(
            """
            import time
            d.execute("pragma locking_mode = exclusive"); d.execute("pragma journal_mode = \(mode)")
            d.execute("create table t(x)"); d.execute("insert into t values (1), (2), (3)")
            open("\(ready)", "w")
            for _ in range(6000):
                if os.path.exists("\(end)") or not os.path.exists("\(path)"): break
                time.sleep(0.05)
            """, besideUs: true)
        defer { _ = FileManager.default.createFile(atPath: end, contents: nil) }
        for _ in 0..<2400 where !FileManager.default.fileExists(atPath: ready) { usleep(50_000) }
        #expect(try copy() == 3)
    }

    /// The log begins anew all the time, and is written into the database as soon as SQLite lets it.
    @Test(.longForm, .timeLimit(.minutes(10))) func whileALogTurnsOver() throws {
        let ready = folder.path + "/ready"
        try python(
            """
            d.execute("pragma journal_mode = wal"); d.execute("pragma synchronous = off")
            d.execute("pragma wal_autocheckpoint = 3")
            d.executescript("create table t(x); create table a(n); create table b(n); insert into a values(0); insert into b values(0)")
            number = 0
            while os.path.exists("\(ready)") or number < 20:
                number += 1
                d.execute("begin"); d.execute("update a set n = n + 1")
                d.executemany("insert into t values (?)", [(os.urandom(900),) for _ in range(9)])
                if number % 50 == 0: d.execute("delete from t")
                d.execute("update b set n = n + 1"); d.execute("commit")
                if number % 7 == 0: d.execute("pragma wal_checkpoint(truncate)").fetchall()
                if number == 20: open("\(ready)", "w")
            """, besideUs: true)
        defer { unlink(ready) }
        for _ in 0..<2400 where !FileManager.default.fileExists(atPath: ready) { usleep(50_000) }
        let target = folder.path + "/copy"
        for _ in 0..<30 {
            try DatabaseDuplicate.make(of: Array(path.utf8), at: target, patience: .seconds(10))
            try DatabaseDuplicate.check(Array(target.utf8))
            try Shell.run(
                "python3 -c \"import sqlite3; d = sqlite3.connect('\(target)'); "
                    + "assert d.execute('select (select n from a) - (select n from b)').fetchone() == (0,)\"")
        }
    }

    /// Nothing beside the database could undo the half of it that is there.
    @Test(arguments: [".txt", "-journal", "-wal"])
    func anOpenTransactionWithItsJournalInMemoryIsWaitedFor(leftBesideIt ending: String) throws {
        let ready = folder.path + "/ready"
        try python(
            """
            import time
            d.execute("pragma journal_mode = memory"); d.execute("pragma cache_size = 5"); d.execute("pragma synchronous = off")
            d.execute("create table t(x)")
            d.executemany("insert into t values (?)", [(os.urandom(500),) for _ in range(500)])
            d.execute("begin immediate"); d.execute("update t set x = zeroblob(500)")
            open("\(path + ending)", "w"); os.utime("\(path + ending)", (1e9, 1e9)); open("\(ready)", "w")
            while os.path.exists("\(ready)"): time.sleep(0.05)
            """, besideUs: true)
        defer { unlink(ready) }
        for _ in 0..<2400 where !FileManager.default.fileExists(atPath: ready) { usleep(50_000) }
        #expect { try copy(patience: .seconds(1)) } throws: { ($0 as? DatabaseCopyError)?.kind == .busy }
    }

    /// Whoever may put two files into a folder that is backed up could aim at the node's keys.
    @Test func aJournalDeletesNoFileThatItNames() throws {
        let victim = folder.path + "/victim"
        try python(
            """
            import struct
            d.execute("create table t(x)"); d.close()
            magic, name = bytes.fromhex("d9d505f920a163d7"), b"\(victim)"
            open(name, "w").write("precious")
            header = (magic + struct.pack(">5I", 0, 0, 2, 512, 4096)).ljust(512, bytes(1))
            open("\(path)-journal", "wb").write(
                header + struct.pack(">I", 262145) + name + struct.pack(">II", len(name), sum(name)) + magic)
            """)
        #expect(throws: DatabaseCopyError.self) { try copy(patience: .seconds(1)) }
        #expect(FileManager.default.fileExists(atPath: victim))
    }

    @Test func nothingIsLeftBesideIt() throws {
        try python("d.execute('pragma journal_mode = wal'); d.execute('create table t(x)'); d.close()")
        #expect(names == ["state.db"])
        #expect(try copy() == 0 && names == ["state.db"])
    }

    /// A transaction that a crash left half written is undone in the copy, and nowhere else.
    @Test(arguments: ["wal", "delete"]) func leftByACrash(mode: String) throws {
        #expect(throws: Shell.Failure.self) {
            try python(
                """
                d.execute("pragma journal_mode = \(mode)"); d.execute("pragma cache_size = 5")
                d.execute("create table t(x)"); d.execute("insert into t values (1), (2), (3)")
                d.execute("begin")
                d.executemany("insert into t values (?)", [(os.urandom(500),) for _ in range(500)])
                os.kill(os.getpid(), signal.SIGKILL)
                """)
        }
        let before = names.sorted()
        #expect(before.count > 1)
        #expect(try copy() == 3 && names.sorted() == before)
    }

    /// The program goes on with it, and so do its backups.
    @Test func rowsThatBreakTheRulesAreNoDamage() throws {
        try python(
            """
            d.execute("pragma ignore_check_constraints = 1"); d.execute("create table t(x check (x > 0))")
            d.execute("insert into t values (-1)"); d.close()
            """)
        #expect(try copy() == 1)
    }

    @Test func pagesThatContradictEachOtherAre() throws {
        try python(
            """
            d.execute("create table t(x)"); d.execute("begin")
            d.executemany("insert into t values (?)", [(os.urandom(500),) for _ in range(500)]); d.execute("commit")
            d.close(); f = open('\(path)', 'r+b'); f.seek(4096 * 20); f.write(b'\\xab' * 4096 * 10)
            """)
        #expect { try copy() } throws: { ($0 as? DatabaseCopyError)?.kind == .damaged }
    }

    /// Scripts that leave a table `t` and an index `i` which this SQLite cannot fully interpret.
    private static let foreignSchemas = [
        "create index i on t(json_extract(x, '$.id'))",
        "alter table t add id as (x ->> 'id'); create index i on t(id)",
        "create index i on t(x); " + rewriting("not null", "syntax 1_000 of the future"),
        "pragma auto_vacuum = full; vacuum; create index i on t(x); " + rewriting("not null", "default 1_0_x"),
        "create index i on t(x collate nocase); " + rewriting("nocase", "own_collation"),
        "create index i on t(lower(x)); " + rewriting("lower", "own_function"),
    ]

    private static func rewriting(_ old: String, _ new: String) -> String {
        "pragma writable_schema = on; update sqlite_master set sql = replace(sql, '\(old)', '\(new)')"
    }

    /// - Parameter damaged: the table or index whose root page is overwritten.
    /// - Returns: what copying and checking throws.
    private func problem(with schema: String, damaged: String = "") throws -> DatabaseCopyError.Kind? {
        try python(
            """
            d.execute("pragma synchronous = off"); d.execute("create table t(x not null)")
            d.execute("create table w(a, b primary key) without rowid"); d.execute("begin")
            d.executemany("insert into t values (?)", [('{"id": %d}' % n + ' ' * 200,) for n in range(200)])
            d.execute("insert into w select rowid, x from t"); d.execute("commit")
            d.execute("pragma journal_mode = wal"); d.executescript("\(schema)")
            roots = d.execute("select rootpage from sqlite_master where name = '\(damaged)'").fetchall(); d.close()
            with open('\(path)', 'r+b') as f:
                for root, in roots: f.seek(4096 * (root - 1)); f.write(b'\\xab' * 4096)
            """)
        let target = folder.path + "/copy"
        do throws(DatabaseCopyError) {
            try DatabaseDuplicate.make(of: Array(path.utf8), at: target, patience: .seconds(10))
            try DatabaseDuplicate.check(Array(target.utf8))
            return nil
        } catch {
            return error.kind
        }
    }

    @Test(arguments: foreignSchemas) func aSchemaThatSQLiteCannotInterpretIsNoDamage(schema: String) throws {
        #expect(try problem(with: schema) == nil)
    }

    @Test(arguments: foreignSchemas, ["t", "w"])
    func aDamagedTableIsFoundWhateverTheSchema(schema: String, table: String) throws {
        #expect(try problem(with: schema, damaged: table) == .damaged)
    }

    @Test(arguments: foreignSchemas + ["create index i on t(x)"])
    func aDamagedIndexIsToldApartFromADamagedTable(schema: String) throws {
        #expect(try problem(with: schema, damaged: "i") == .brokenIndex)
    }

    @Test func aTruncatedFileIsDamaged() throws {
        try python(
            """
            d.execute("create table t(x)"); d.execute("insert into t values (zeroblob(100000))"); d.close()
            os.truncate('\(path)', 4096 * 10)
            """)
        #expect { try copy() } throws: { ($0 as? DatabaseCopyError)?.kind == .damaged }
    }
}
