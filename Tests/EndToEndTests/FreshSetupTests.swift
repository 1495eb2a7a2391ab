import Foundation
import Glibc
import QuloudSystem
import QuloudTestKit
import Testing

@Suite struct FreshSetupTests {
    @Test(.timeLimit(.minutes(10))) func aRecoveryNeverUsesTheConfigurationOfAnotherNode() async throws {
        let folder = try TestFolder()
        let settings = ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"]
        let (lost, fresh) = (Node("lost", in: folder, settings), Node("fresh", in: folder, settings))
        try folder.write("words", try await lost.make().joined(separator: " "))
        chmod(folder.path + "/words", 0o600)
        try await fresh.make()
        let before = try String(contentsOfFile: fresh.configuration, encoding: .utf8)
        let recover = ["recover", "--words-file", folder.path + "/words", "--data-dir"]

        let over = try await fresh.run(recover + [fresh.data])
        #expect(
            over.exit == .code(1) && over.text.contains("rename \(fresh.data) and \(fresh.configuration)"), "\(over)")

        let beside = try await fresh.run(recover + [fresh.folder + "/other"])
        #expect(beside.exit == .code(2) && beside.text.contains("belongs to the node in \(fresh.data)"), "\(beside)")
        #expect(access(fresh.folder + "/other", F_OK) != 0)
        #expect(try String(contentsOfFile: fresh.configuration, encoding: .utf8) == before)
    }
}
