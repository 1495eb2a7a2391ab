import Foundation
import QuloudCore
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What a newcomer is told about a slip, and that the slip leaves nothing behind.
@Suite(.timeLimit(.minutes(10))) struct EarlyRefusalTests {
    @Test func destinationsAreJudgedAsTheyWereTyped() async throws {
        let folder = try TestFolder()
        let node = Node("nas", in: folder, Broker.everywhere)
        try await node.make()
        for name in ["usb", "big", "films"] { mkdir("\(folder.path)/\(name)", 0o700) }
        try folder.write("films/one", "film")
        let add = ["sets", "add", "films", "\(folder.path)/films"]
        let dry = try await node.run(add + ["--dry-run"]).text
        #expect(dry.contains("no destination yet") && !dry.contains("members"), "\(dry)")

        for name in ["usb", "big"] { try await node.must("stores", "add", name, "\(folder.path)/\(name)") }
        let joined = try await node.run(add + ["--to", "usb,big"])
        #expect(joined.exit == .code(2) && joined.text.contains("--to usb --to big"), "\(joined)")
        #expect(try await node.run(add).exit == .code(0))
        let unknown = try await node.run("sets", "edit", "films", "--to", "nope")
        #expect(unknown.exit == .code(2) && unknown.text.contains("--to names \"nope\""), "\(unknown)")
        #expect(!(joined.text + unknown.text).contains("node.toml"))

        try await node.must("backup", "films")
        let swapped = try await node.run("stores", "replace", "big", "usb").text
        #expect(swapped.contains("`quloud stores replace usb big`"), "\(swapped)")
        try await node.must("stores", "add", "big", "\(folder.path)/big")
        #expect(try await !node.must("stores", "replace", "usb", "big").text.contains("was added after"))
    }

    @Test func aRestoreOnANewMachineLeadsToTheRecovery() async throws {
        let folder = try TestFolder()
        let restore = try await Program.run(
            ["restore", "--all", "--to", folder.path, "--from", "/mnt/usb"], home: folder.path, [:])
        #expect(
            restore.text.contains("`quloud recover --from /mnt/usb`") && !restore.text.contains("init"), "\(restore)")
    }

    @Test func anExportThatIsRefusedMakesNoFolder() async throws {
        let folder = try TestFolder()
        let node = Node("shed", in: folder, Broker.everywhere)
        try await node.make("--no-owner")
        let export = try await node.run("export", "\(folder.path)/carried")
        #expect(export.text.contains("no owner role"), "\(export)")
        #expect(!FileManager.default.fileExists(atPath: "\(folder.path)/carried"))
    }

    @Test func anExportOfAMistypedPathMakesNoFolder() async throws {
        try await Fleet.with(holders: 1, quorum: 1, login: .password) { fleet in
            let carried = "\(fleet.folder.path)/carried"
            let export = try await fleet.owner.run("export", carried, "\(fleet.folder.path)/flims")
            #expect(export.exit == .code(1) && export.text.contains("flims"), "\(export)")
            #expect(!FileManager.default.fileExists(atPath: carried))
        }
    }
}
