import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Two times the room instead of three, and as many losses.
@Suite struct PiecesTests {
    @Test(.timeLimit(.minutes(10))) func twoOfFiveHoldersAreLostAndReplaced() async throws {
        let settings = ["QULOUD_OWNER_PIECES": "3 of 5"]
        try await Fleet.with(holders: 5, quorum: 2, login: .password, owner: settings) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 6)
            let original = try description(of: documents.path)
            let backup = try await fleet.owner.run("backup", documents.path)
            #expect(backup.exit == .code(0) && backup.text.contains("all pieces of the new data"), "\(backup)")
            let status = try await fleet.owner.run("status")
            #expect(status.text.contains("erasure-coded"), "\(status)")
            let plan = try await fleet.owner.run("plan")
            #expect(plan.exit == .code(0) && plan.text.contains("pieces"), "\(plan)")

            for holder in fleet.holders[..<2] { await holder.stop(SIGKILL) }
            let restored = try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/restored")
            #expect(restored.exit == .code(0), "\(restored)")
            #expect(try description(of: fleet.folder.path + "/restored" + documents.path) == original)

            // Their source is gone, too: what is lost is made of what is left.
            #expect(rename(documents.path, documents.path + " elsewhere") == 0)
            #expect(try await fleet.owner.run("audit").exit == .code(4))
            let others = [try await fleet.join(6), try await fleet.join(7)]
            let healed = try await fleet.owner.run("heal")
            #expect(healed.exit == .code(0) && healed.text.contains("; downloaded "), "\(healed)")
            #expect(try await fleet.owner.run("audit").exit == .code(0))
            #expect(try await fleet.status().chunksBelowQuorum == 0)

            try fleet.folder.write("words", fleet.words.joined(separator: " "))
            chmod(fleet.folder.path + "/words", 0o600)
            let fresh = Node("fresh", in: fleet.folder, fleet.broker.settings.merging(settings) { $1 })
            let recovered = try await fresh.run(
                "recover", "--words-file", fleet.folder.path + "/words", "--broker", fleet.broker.url, "--data-dir",
                fresh.data, "--quorum", "2", "--first", documents.path + "/inside", "--to", fresh.folder + "/first",
                "--json")
            #expect(recovered.exit == .code(0), "\(recovered)")
            #expect(try recovered.object(RecoverReport.self).first?.files == 4, "\(recovered)")
            await fleet.holders[2].stop(SIGKILL)
            let again = try await fresh.run("restore", "latest", "--to", fleet.folder.path + "/again")
            #expect(again.exit == .code(0), "\(again)")
            #expect(try description(of: fleet.folder.path + "/again" + documents.path) == original)
            for other in others { await other.stop() }
        }
    }

    @Test(.timeLimit(.minutes(10))) func oldDataIsConvertedAtTheCostThatWasShown() async throws {
        try await Fleet.with(holders: 2, quorum: 2) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 6)
            let original = try description(of: documents.path)
            let backup = try await fleet.owner.run("backup", documents.path)
            #expect(backup.exit == .code(0), "\(backup)")
            #expect(try await fleet.owner.run("config", "set", "pieces", "2 of 3").exit == .code(0))
            let refused = try await fleet.owner.run("convert", "--yes")
            #expect(refused.exit == .code(1) && "\(refused)".contains("need 3 holders"), "\(refused)")

            let holders = fleet.holders + [try await fleet.join(3)]
            func stored() -> Int { holders.flatMap(\.blobs).reduce(0) { $0 + $1.room } }
            let before = stored()
            let cost = try await fleet.owner.run("convert", "--json").object(ConversionReport.self)
            #expect(stored() - before < 100_000, "a preview stores nothing")
            #expect(0.9...1.1 ~= Double(before) / Double(cost.oldBytes))
            #expect(try await fleet.owner.run("convert", "--yes").exit == .code(0))
            #expect(0.9...1.1 ~= Double(stored() - before) / Double(cost.newBytes))
            #expect(cost.newBytes < cost.oldBytes && cost.uploadBytes > cost.downloadBytes)
            let again = try await fleet.owner.run("convert", "--json").object(ConversionReport.self)
            #expect(again.chunks == 0, "nothing is converted twice")

            #expect(try await fleet.owner.run("prune").exit == .code(0))
            await holders[0].stop(SIGKILL)
            let restored = try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/restored")
            #expect(restored.exit == .code(0), "\(restored)")
            #expect(try description(of: fleet.folder.path + "/restored" + documents.path) == original)
            await holders[2].stop()
        }
    }

    /// What one disk carries is whole, whatever lies in pieces elsewhere.
    @Test(.longForm, .timeLimit(.minutes(10))) func aDiskCarriesWholeChunks() async throws {
        try await Fleet.with(holders: 1, quorum: 2, owner: ["QULOUD_OWNER_PIECES": "2 of 3"]) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 2)
            let original = try description(of: documents.path)
            let disk = fleet.folder.path + "/disk"
            mkdir(disk, 0o755)
            let export = try await fleet.owner.run("export", disk, documents.path)
            #expect(export.exit == .code(0), "\(export)")
            let friend = try await fleet.join(2)
            let taken = try await friend.run("import", disk, "--json").object(ImportReport.self)
            #expect(taken.chunks > 5 && taken.damaged == 0)
            #expect(try await fleet.owner.run("audit", "--all").text.contains("valid"))
            for holder in fleet.holders { await holder.stop(SIGKILL) }
            let restored = try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/restored")
            #expect(restored.exit == .code(0), "\(restored)")
            #expect(try description(of: fleet.folder.path + "/restored" + documents.path) == original)
            await friend.stop()
        }
    }
}
