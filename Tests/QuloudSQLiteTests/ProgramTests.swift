import Foundation
import Glibc
import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudSQLite

/// Databases as well-known programs keep them, copied while these write.
@Suite struct ProgramTests {
    private static let script = Checkout.path("Tests/Databases/programs.py")
    private let folder: TestFolder

    init() throws { folder = try TestFolder() }

    private func copy(_ path: String, to name: String) throws -> String {
        let target = folder.path + "/" + name
        try DatabaseDuplicate.make(of: Array(path.utf8), at: target, patience: .seconds(20))
        return target
    }

    @Test(.longForm, .timeLimit(.minutes(10)), arguments: ["browser", "packages", "mail", "home", "notes"])
    func everyCopyIsWhatTheProgramReliesOn(program: String) throws {
        let (path, output) = (folder.path + "/state.db", folder.path + "/output")
        try Shell.run(
            "python3 '\(Self.script)' write \(program) '\(path)' >'\(output)' 2>&1 & echo $! >'\(folder.path)/writer'")
        let writer = try #require(pid_t(text(folder.path + "/writer").filter(\.isNumber)))
        defer { kill(writer, SIGTERM) }
        for _ in 0..<600 where !text(output).contains("ready") { usleep(50_000) }
        try #require(text(output) == "ready\n")
        for number in 0..<4 {
            usleep(100_000)
            let copy = try copy(path, to: "copy-\(number)")
            try Shell.run("python3 '\(Self.script)' check \(program) '\(copy)' >'\(output)-\(number)' 2>&1")
            #expect(text("\(output)-\(number)") == "ok\n", "copy \(number)")
        }
        #expect(text(output) == "ready\n", "the program goes on")
    }

    private func text(_ path: String) -> String { (try? String(contentsOfFile: path, encoding: .utf8)) ?? "" }

    /// A column that is worked out, for each row, for as long as somebody likes.
    @Test(.timeLimit(.minutes(10))) func aSchemaThatWastesTimeIsNotWaitedFor() throws {
        let path = folder.path + "/state.db"
        try Shell.run("python3 '\(Self.script)' waste '\(path)'")
        usleep(50_000)
        _ = try copy(path, to: "copy")
    }

    /// Others are read like any file.
    @Test(arguments: ["** This file contains an SQLite 2.1 database **", "Standard Jet DB", "an encrypted one: salt"])
    func whatBeginsOtherwiseIsNone(start: String) { #expect(!DatabaseFormat.isDatabase(Array(start.utf8))) }
}
