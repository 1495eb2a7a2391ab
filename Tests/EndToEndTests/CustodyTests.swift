import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

/// The log of what was done with an owner's data, as people read it.
@Suite struct CustodyTests {
    @Test(.timeLimit(.minutes(10))) func whatWasDoneIsReadVerifiedAndFoundChanged() async throws {
        try await Fleet.with(holders: 3) { fleet in
            let (owner, folder) = (fleet.owner, fleet.folder.path)
            mkdir("\(folder)/docs", 0o755)
            let text = try String(contentsOfFile: owner.configuration, encoding: .utf8)
            try (text + "\n[[backup]]\nname = \"docs\"\npaths = [\"\(folder)/docs\"]\n").write(
                toFile: owner.configuration, atomically: true, encoding: .utf8)
            await owner.stop()
            try await owner.start()
            var hashes: [String] = []
            for version in 1...3 {
                try fleet.folder.write("docs/letter", "version \(version)")
                let backup = try await owner.run("backup", "docs")
                #expect(backup.exit == .code(0), "\(backup)")
                let pointer = try await owner.run("pointer", "show", "docs", "--json").object(PointerReport.self)
                #expect(pointer.version == UInt64(version) && pointer.previous == hashes.last)
                hashes.append(pointer.hash)
            }
            #expect(try await owner.run("restore", "docs@latest", "--to", "\(folder)/out").exit == .code(0))

            let log = try await owner.run("custody", "log")
            #expect(log.exit == .code(0), "\(log)")
            for words in ["of docs was created: 1 file", "files from snapshot", "pointer docs moved to version 3"] {
                #expect(log.text.contains(words), "\(log)")
            }
            func verify(_ arguments: String...) async throws -> Outcome {
                try await owner.run(["custody", "verify"] + arguments)
            }
            #expect(try await verify().exit == .code(0))
            #expect(try await verify("docs", hashes[0], hashes[1], hashes[2]).exit == .code(0))
            for (given, said) in [
                ([1, 0], "comes before"), ([0, 2], "is missing between"), ([0, 0], "is given twice"),
            ] {
                let outcome = try await owner.run(["custody", "verify", "docs"] + given.map { hashes[$0] })
                #expect(outcome.exit == .code(4) && outcome.text.contains(said), "\(outcome)")
            }
            let foreign = String(repeating: "a", count: 64)
            #expect(try await verify("docs", foreign).text.contains("is not in the sequence"))
            #expect(try await verify("letters").exit == .code(10))

            // Somebody rewrites what was done.
            await owner.stop()
            let change = """
                import sqlite3
                catalog = sqlite3.connect('\(owner.data)/catalog.sqlite')
                entry = bytearray(catalog.execute('SELECT entry FROM custody_leaves WHERE number = 2').fetchone()[0])
                entry[20] ^= 1
                catalog.execute('UPDATE custody_leaves SET entry = ? WHERE number = 2', (bytes(entry),))
                catalog.commit()
                """
            let changed = try await Program.shell("python3 -c \"\(change)\"", home: folder, [:])
            #expect(changed.exit == .code(0), "\(changed)")
            let found = try await verify()
            #expect(
                found.exit == .code(4) && found.text.contains("entry 2 was modified, starting at byte 20"),
                "\(found)")
        }
    }
}
