import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

/// What people type by mistake: each says what is wrong and what to do next, under the exit status that fits.
@Suite struct WrongUsageTests {
    private static let long = String(repeating: "a", count: 300)
    /// Arguments, the exit status, and what the error says. In the folder of the test are `file`, `folder` and no node.
    private static let mistakes: [([String], Int32, String)] = [
        ([], 2, "no command"), (["frob"], 2, "unknown command"), (["status", "more"], 2, "unexpected argument"),
        (["backup"], 2, "a PATH or --all"), (["backup", ""], 2, "is empty"),
        (["backup", "--exclude", ""], 2, "needs a value"),
        (["restore", "latest"], 2, "needs --to"), (["audit", "--sample", "0"], 2, "from 1"),
        (["audit", "--all", "--sample", "1"], 2, "cannot be combined"),
        (["sets", "edit", "photos"], 2, "what to change"), (["notify", "add", "pigeon", "loft"], 2, "unknown kind"),
        (["config", "set", "quorum"], 2, "needs a VALUE"), (["config", "set", "qourum", "1"], 2, "unknown key"),
        (["forget", "--keep-last", "0"], 2, "has no rule"),
        (["forget", "--policy", "--keep-last", "1"], 2, "cannot be combined"),
        (["-q", "-v", "status"], 2, "cannot be combined"),
        (["status", "--config", "nothing"], 10, "does not exist"),
        (["status", "--config", "folder"], 1, "not a regular file"),
        (["status", "--config", "file/inside"], 1, "not a directory"),
        (["status", "--config", long], 1, "too long"),
        (["init", "--config", "new.toml", "--quorum", "99"], 2, "out of range"),
        (["init", "--config", "new.toml", "--broker", "http://x"], 2, "nats://"),
        (["init", "--config", "new.toml", "--data-dir", "file"], 1, "a file with that name exists"),
        (["init", "--config", "new.toml", "--data-dir", "file/inside"], 1, "cannot create folder"),
        (["init", "--config", "new.toml", "--data-dir", long], 1, "cannot create folder"),
        (["recover", "--config", "new.toml", "--words-file", "nothing"], 1, "cannot read"),
        (["recover", "--config", "new.toml", "--words-file", "folder"], 1, "not a regular file"),
    ]

    @Test func eachMistakeSaysWhatToDo() async throws {
        let folder = try TestFolder()
        try folder.write("file", "")
        mkdir(folder.path + "/folder", 0o700)
        // A path is meant from where the command runs: the tests run elsewhere.
        let places = ["file", "folder", "nothing", "new.toml", "file/inside", Self.long]
        for (arguments, code, text) in Self.mistakes {
            let whole = arguments.map { places.contains($0) ? folder.path + "/" + $0 : $0 }
            let outcome = try await Program.run(["--json"] + whole, home: folder.path)
            #expect(outcome.exit == .code(code), "\(outcome)")
            let complaint = try outcome.object(Complaint.self)
            #expect(complaint.code == Int(code) && complaint.error.contains(text), "\(outcome)")
            #expect(complaint.hint?.isEmpty == false, "\(outcome)")
        }
        #expect(
            !FileManager.default.fileExists(atPath: folder.path + "/new.toml"), "a command that fails makes nothing")
    }
}
