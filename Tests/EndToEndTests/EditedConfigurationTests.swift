import Foundation
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.timeLimit(.minutes(10))) struct EditedConfigurationTests {
    @Test func anEditIsReportedUntilItIsReloaded() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let node = fleet.holders[0]
            let original = try String(contentsOfFile: node.configuration, encoding: .utf8)
            func isReported() async throws -> Bool {
                try await node.run("status", "--json").text.contains("configuration_changed")
            }
            try (original + "\n# A comment.\n").write(toFile: node.configuration, atomically: true, encoding: .utf8)
            #expect(try await !isReported())

            try (original + "\n[[notify]]\ncommand = \"true\"\n").write(
                toFile: node.configuration, atomically: true, encoding: .utf8)
            #expect(try await isReported())
            #expect(try await node.run("status").text.contains("quloud reload"))
            #expect(try await node.run("reload").exit == .code(0))
            #expect(try await !isReported())
        }
    }

    @Test(.longForm) func anAmbiguousRetentionPeriodForgetsNothing() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let (owner, source) = (fleet.owner, fleet.folder.path + "/source")
            let original = try String(contentsOfFile: owner.configuration, encoding: .utf8)
            func configure(_ keep: String) async throws {
                let set = "\n[[backup]]\nname = \"notes\"\npaths = \"\(source)\"\nkeep = { \(keep) }\n"
                try (original + set).write(toFile: owner.configuration, atomically: true, encoding: .utf8)
                if owner.process != nil { #expect(try await owner.run("reload").exit == .code(0)) }
            }
            try FileManager.default.createDirectory(atPath: source, withIntermediateDirectories: true)
            try await configure("last = 1, within = \"6m\"")
            try "text".write(toFile: source + "/note", atomically: true, encoding: .utf8)
            let backup = try await owner.run("backup", "notes")
            #expect(backup.exit == .code(0), "\(backup)")
            let policy = try await owner.run("forget", "--policy", "--dry-run")
            #expect(policy.text.contains("6min") && policy.text.contains("6mo"), "\(policy)")
            #expect(try await owner.run("status", "--json").text.contains("keep_ambiguous"))

            try await configure("last = 1, within = \"6mo\"")
            #expect(try await !owner.run("status", "--json").text.contains("keep_ambiguous"))
        }
    }
}
