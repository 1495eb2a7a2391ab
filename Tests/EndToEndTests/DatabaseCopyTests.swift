import Foundation
import Glibc
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Databases are copied by SQLite however the program is installed.
@Suite(.longForm) struct DatabaseCopyTests {
    private static let script = Checkout.path("Tests/Databases/writer.py")

    @Test(.timeLimit(.minutes(10))) func aRenamedProgramSavesTheRowsInTheLog() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            await fleet.owner.stop()
            let options = "--config '\(fleet.owner.configuration)'"
            // The writer exits without closing the database, so its rows stay in the write-ahead log.
            let outcome = try await Program.shell(
                """
                set -e; cd '\(fleet.folder.path)'; mkdir app
                ln '\(Program.path)' renamed 2>/dev/null || cp '\(Program.path)' renamed
                python3 -c "import os, sqlite3; d = sqlite3.connect('app/db'); d.execute('pragma journal_mode = wal')
                d.execute('create table t(d)'); d.execute('create index i on t(d ->> 0)')
                d.executescript('insert into t values (json_array(1)), (json_array(2))'); os._exit(0)"
                ./renamed backup app \(options)
                ./renamed database restore app/db --to back.db \(options)
                python3 -c "import sqlite3; print(sqlite3.connect('back.db').execute('select count(*) from t').fetchone())"
                """, home: fleet.owner.folder, fleet.owner.settings)
            #expect(outcome.exit == .code(0) && outcome.text.hasSuffix("(2,)\n"), "\(outcome)")
        }
    }

    @Test(.timeLimit(.minutes(10))) func aDatabaseWithoutItsHeaderKeepsItsLastGoodVersion() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let outcome = try await Program.shell(
                """
                cd '\(fleet.folder.path)'; mkdir app
                q() { '\(Program.path)' --config '\(fleet.owner.configuration)' "$@" >&2; echo "$1: $?"; }
                for name in zeroed emptied; do
                    python3 -c "import sqlite3; sqlite3.connect('app/$name').executescript('create table t(d); insert into t values (7)')"
                done
                q backup app
                dd if=/dev/zero of=app/zeroed bs=100 count=1 conv=notrunc status=none; : >app/emptied
                q backup app; q backup app
                q restore latest app --to out
                for file in $(find out -type f); do
                    python3 -c "import sqlite3; print('row:', *sqlite3.connect('$file').execute('select d from t').fetchone())"
                done
                q backup app --force-read; q accept "$PWD/app"; q backup app
                """, home: fleet.owner.folder, fleet.owner.settings)
            let lines = outcome.text.split(separator: "\n").filter {
                $0.wholeMatch(of: /(backup|restore|row|accept): \d+/) != nil
            }
            #expect(
                lines == [
                    "backup: 0", "backup: 3", "backup: 3", "restore: 3", "row: 7", "row: 7", "backup: 3", "accept: 0",
                    "backup: 0",
                ],
                "\(outcome)")
        }
    }

    /// As the packaged service: an unprivileged user who may read everything.
    @Test(.timeLimit(.minutes(10)), .enabled(if: geteuid() == 0, "needs root"))
    func aBusyDatabaseBelowAPrivateHomeIsCopied() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            await fleet.owner.stop()
            let (base, owner) = (fleet.folder.path, fleet.owner)
            mkdir(base + "/home", 0o700)
            let writer = try await Program.start(
                ["-c", "exec python3 '\(Self.script)' '\(base)/home/state.db' wal"], output: base + "/writer",
                home: base, [:], program: "/bin/bash")
            defer { writer.signal(SIGKILL) }
            try await eventually("the writer writes") {
                (try? String(contentsOfFile: base + "/writer", encoding: .utf8))?.contains("ready") == true
            }
            let outcome = try await Program.shell(
                """
                set -e; cd '\(base)'; chmod 711 .; chown -R 65534:65534 '\(owner.folder)'
                service() {
                    setpriv --reuid 65534 --regid 65534 --clear-groups --inh-caps +dac_read_search \
                        --ambient-caps +dac_read_search '\(Program.path)' --config '\(owner.configuration)' "$@"
                }
                service backup home
                service database restore home/state.db --to '\(owner.folder)/back.db'
                python3 '\(Self.script)' check '\(owner.folder)/back.db'
                """, home: owner.folder, owner.settings)
            #expect(outcome.exit == .code(0) && outcome.text.contains("\nok "), "\(outcome)")
        }
    }
}
