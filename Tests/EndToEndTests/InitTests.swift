import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

/// `quloud init` makes a whole node or none, and its words can be seen again.
@Suite struct InitTests {
    private static let settings = ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"]
    private struct Made: Decodable { let words: [String]? }

    private func keys(_ node: Node) -> [String] {
        ["owner.key", "node.key"].filter { access(node.data + "/" + $0, F_OK) == 0 }
    }

    @Test(.timeLimit(.minutes(10))) func whereTheConfigurationCannotBeWrittenNoKeysAreLeft() async throws {
        let folder = try TestFolder()
        let node = Node("node", in: folder, Self.settings)
        // Even root makes nothing there.
        let refused = try await Program.run(
            ["init", "--data-dir", node.data, "--config", "/proc/quloud/node.toml"], home: node.folder, node.settings)
        #expect(refused.exit == .code(1), "\(refused)")
        #expect(refused.text.contains("/proc/quloud/node.toml") && refused.text.contains("--config FILE"), "\(refused)")
        #expect(!refused.text.contains("24."), "words were shown of a node that is none: \(refused)")
        #expect(keys(node).isEmpty)
        #expect(try await node.make().count == 24)
        #expect(keys(node).count == 2)
    }

    /// As a kill leaves it between two steps.
    @Test(.timeLimit(.minutes(10))) func aNodeThatIsHalfMadeIsNoneAndInitBeginsAnew() async throws {
        let folder = try TestFolder()
        let node = Node("node", in: folder, Self.settings)
        let unseen = try await node.make()
        try node.configuration.write(toFile: node.data + "/init", atomically: true, encoding: .utf8)
        let status = try await node.run("status")
        #expect(status.exit == .code(10) && status.text.contains("run `quloud init` again"), "\(status)")
        let words = try await node.make()
        #expect(words.count == 24 && words != unseen)
        #expect(try await node.run("status").exit == .code(0))
        // Of a whole one only the configuration is written anew.
        let before = FileManager.default.contents(atPath: node.data + "/owner.key")
        #expect(try await node.run("init", "--data-dir", node.data).exit == .code(1))
        let again = try await node.run("init", "--data-dir", node.data, "--force")
        #expect(again.exit == .code(0), "\(again)")
        #expect(before != nil && FileManager.default.contents(atPath: node.data + "/owner.key") == before)
    }

    /// It once removed the owner's key when it failed, and the words with it.
    @Test(.timeLimit(.minutes(10))) func anOwnerWithoutItsNodeKeyKeepsItsKey() async throws {
        let folder = try TestFolder()
        let node = Node("node", in: folder, Self.settings)
        _ = try await node.make()
        let key = try Data(contentsOf: URL(fileURLWithPath: node.data + "/owner.key"))
        unlink(node.data + "/node.key")
        for arguments in [["--force"], ["--force", "--no-owner"]] {
            let refused = try await node.run(["init", "--data-dir", node.data] + arguments)
            #expect(refused.exit == .code(1) && refused.text.contains("node.key"), "\(refused)")
        }
        #expect(try Data(contentsOf: URL(fileURLWithPath: node.data + "/owner.key")) == key)
        #expect(keys(node) == ["owner.key"])
    }

    // MARK: Seeing the words again

    /// Runs a command with a controlling terminal of its own, or without any, and types what it is told.
    private func run(_ node: Node, _ arguments: [String], typing line: String?) async throws -> Outcome {
        let script = """
            import os, pty, sys
            line, program = sys.argv[1], sys.argv[2:]
            pid, terminal = pty.fork() if line else (os.fork(), None)
            if pid == 0:
                if not line:
                    os.setsid()
                os.execv(program[0], program)
            seen, typed = b"", False
            while line:
                try:
                    data = os.read(terminal, 4096)
                except OSError:
                    break
                if not data:
                    break
                seen += data
                if not typed and b"to continue:" in seen:
                    os.write(terminal, line.encode() + b"\\n")
                    typed = True
            sys.stdout.write(seen.decode())
            sys.exit(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]))
            """
        let output = node.folder + "/terminal"
        let file = open(output, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o600)
        defer { close(file) }
        let command = [Program.path] + arguments + ["--config", node.configuration]
        let child = try await ChildProcess.spawn(
            "/usr/bin/python3", ["-c", script, line ?? ""] + command,
            environment: Program.environment(home: node.folder, node.settings), output: file)
        let exit = await child.wait()
        return Outcome(
            arguments: arguments, exit: exit, text: try String(contentsOfFile: output, encoding: .utf8))
    }

    @Test(.timeLimit(.minutes(10)), .enabled(if: access("/usr/bin/python3", X_OK) == 0))
    func theWordsAreShownAgainOnATerminalOnly() async throws {
        let folder = try TestFolder()
        let node = Node("node", in: folder, Self.settings)
        let words = try await node.make()
        let shown = try await run(node, ["key", "show"], typing: "show")
        #expect(shown.exit == .code(0), "\(shown)")
        for (index, word) in words.enumerated() { #expect(shown.text.contains("\(index + 1). \(word)")) }
        for (arguments, line) in [
            (["key", "show"], nil), (["key", "show"], "yes"), (["key", "show", "--json"], "show"),
        ] {
            let refused = try await run(node, arguments, typing: line)
            #expect(refused.exit != .code(0), "\(refused)")
            #expect(!refused.text.contains("1. \(words[0])"), "the words are shown to whoever asks")
            if line == nil { #expect(refused.text.contains("run it on a terminal"), "\(refused)") }
        }
    }

    /// From the pages that are printed back to the words.
    @Test(.timeLimit(.minutes(10)), .enabled(if: access("/usr/bin/python3", X_OK) == 0))
    func twoOfThreePagesGiveTheWords() async throws {
        let folder = try TestFolder()
        let node = Node("node", in: folder, Self.settings)
        let words = try await node.make()
        let pages = folder.path + "/pages.html"
        let split = try await run(node, ["key", "split", "--need", "2", "--of", "3", "--paper", pages], typing: "show")
        #expect(split.exit == .code(0), "\(split)")
        let parts = try String(contentsOfFile: pages, encoding: .utf8).components(separatedBy: "<section>").dropFirst()
        for (index, page) in parts.enumerated() {
            let listed = page.components(separatedBy: "<li>").dropFirst().map { $0.prefix { $0 != "<" } }
            try folder.write("part-\(index + 1)", listed.joined(separator: " "))
        }
        let few = try await node.run("key", "join", folder.path + "/part-3", "--to", folder.path + "/words")
        #expect(few.exit == .code(1) && few.text.contains("1 more recovery share is needed"), "\(few)")
        let join = try await node.run(
            "key", "join", folder.path + "/part-3", folder.path + "/part-1", "--to", folder.path + "/words")
        #expect(join.exit == .code(0), "\(join)")
        #expect(
            try String(contentsOfFile: folder.path + "/words", encoding: .utf8) == words.joined(separator: " ") + "\n")
    }
}
