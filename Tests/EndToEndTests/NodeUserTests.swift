import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

/// Root works on a node of another user as that user. It once left files there that the node could not open any more.
@Suite(.enabled(if: geteuid() == 0, "needs root")) struct NodeUserTests {
    @Test(.timeLimit(.minutes(10))) func whatRootLeavesBelongsToTheUserOfTheNode() async throws {
        let folder = try TestFolder()
        let node = Node("node", in: folder, ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"])
        _ = try await node.make()
        let nobody: uid_t = 65534
        func paths() throws -> [String] {
            try [node.data] + FileManager.default.subpathsOfDirectory(atPath: node.data).map { "\(node.data)/\($0)" }
        }
        for path in try paths() { #expect(chown(path, nobody, nobody) == 0) }
        for path in [folder.path, node.folder] { #expect(chmod(path, 0o711) == 0) }
        let vaults = try await node.run("key", "list")
        #expect(vaults.exit == .code(0), "\(vaults)")
        #expect(FileManager.default.fileExists(atPath: node.data + "/catalog.sqlite"))
        for path in try paths() { #expect(ProcessUser.owner(of: path) == nobody, "\(path)") }
    }
}
