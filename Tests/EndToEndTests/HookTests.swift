import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

/// What `quloud notify test` makes of unusual servers and commands.
@Suite struct HookTests {
    private func node(in folder: TestFolder, notifying way: String) async throws -> Node {
        let node = Node("node", in: folder, ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"])
        try await node.make()
        let text = try String(contentsOfFile: node.configuration, encoding: .utf8)
        try (text + "\n[[notify]]\n\(way)\n").write(toFile: node.configuration, atomically: true, encoding: .utf8)
        return node
    }

    @Test(.timeLimit(.minutes(10))) func aPingThatTheServerIgnoresDidNotGetThrough() async throws {
        let folder = try TestFolder()
        let receiver = try await Receiver(in: folder.path)
        let node = try await node(in: folder, notifying: "ping = \"\(receiver.address)/check\"")
        for (body, reason) in [("OK (not found)", "no check at this URL"), ("OK (rate limited)", "too often")] {
            try receiver.answer("200 \(body)")
            let ignored = try await node.run("notify", "test")
            #expect(ignored.exit == .code(1) && ignored.text.contains(reason), "\(ignored)")
        }
        try receiver.answer("200 OK")
        #expect(try await node.run("notify", "test").exit == .code(0))
        withExtendedLifetime(receiver) {}
    }

    /// It prints more than a pipe holds, and only after the program that ran the hook has exited.
    @Test(.timeLimit(.minutes(10))) func aProcessThatAHookLeavesRunningMayPrint() async throws {
        let folder = try TestFolder()
        try folder.write(
            "service",
            """
            cd '\(folder.path)'
            while [ -e service ] && [ ! -e go ]; do sleep 0.05; done
            seq 1 100000 && echo again >&2 && touch survived
            """)
        let node = try await node(in: folder, notifying: "command = \"sh '\(folder.path)/service' &\"")
        let test = try await node.run("notify", "test")
        #expect(test.exit == .code(0), "\(test)")
        try folder.write("go", "")
        try await eventually("the process has printed") { access(folder.path + "/survived", F_OK) == 0 }
        withExtendedLifetime(node) {}
    }
}
