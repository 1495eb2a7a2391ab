import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Holders that go, and stores that move.
@Suite struct LeavingTests {
    /// Owners move away what a holder keeps that is leaving, without a moment in which a chunk has too few copies; then it is empty.
    @Test(.timeLimit(.minutes(10))) func aHolderLeavesEmpty() async throws {
        try await Fleet.with(holders: 3, quorum: 2) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 2)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            #expect(try await fleet.owner.run("audit", "--all").exit == .code(0))
            let most = try #require(try await fleet.replicas().max { $0.value < $1.value })
            let leaving = try #require(fleet.holders.first { $0.name == most.key })

            #expect(try await leaving.run("node", "retire").exit == .code(3))
            let drain = try await leaving.run("node", "drain", "--by", "7d")
            #expect(drain.exit == .code(0) && drain.text.contains("members are asked to move"), "\(drain)")
            // It remembers that it is leaving, and vouches for nothing new.
            await leaving.stop()
            try await leaving.start()
            #expect(try await leaving.run("holdings").text.contains("to be empty by"))
            try documents.write("new", [1, 2, 3])
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))

            let first = try await fleet.owner.run("heal", "--json").object(HealReport.self)
            #expect(first.replicasPlaced > 0 && first.unmoved > 0, "\(first)")
            // Nobody has proved the new copies yet.
            let early = try await fleet.owner.run("heal", "--json").object(HealReport.self)
            #expect(early.moved == 0 && early.unmoved > 0, "\(early)")
            #expect(try await fleet.owner.run("audit", "--all").exit == .code(0))
            let second = try await fleet.owner.run("heal", "--json").object(HealReport.self)
            #expect(second.moved > 0 && second.unmoved == 0, "\(second)")
            #expect(try await fleet.status().chunksBelowQuorum == 0)
            #expect(try await leaving.run("holdings", "--json").object(HoldingsReport.self).stored.chunks == 0)

            // An owner that was wrong could take it back yet.
            #expect(try await leaving.run("node", "retire").exit == .code(3))
            let retired = try await leaving.run("node", "retire", "--force")
            #expect(retired.exit == .code(0) && retired.text.contains("deleted"), "\(retired)")
            #expect(leaving.packs.isEmpty)
            await leaving.stop()
            #expect(try await fleet.owner.run("audit", "--all").exit == .code(0))
            let restored = try await fleet.owner.run("restore", "latest", "--to", fleet.folder.path + "/out")
            #expect(restored.exit == .code(0), "\(restored)")
        }
    }

    @Test(.longForm, .timeLimit(.minutes(10))) func aHolderStaysAfterAll() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            try fleet.folder.write("docs", "text")
            #expect(try await fleet.holders[0].run("node", "drain").exit == .code(0))
            #expect(try await fleet.owner.run("backup", fleet.folder.path + "/docs").exit == .code(3))
            #expect(try await fleet.holders[0].run("node", "drain", "--cancel").exit == .code(0))
            #expect(try await fleet.owner.run("backup", fleet.folder.path + "/docs").exit == .code(0))
            #expect(try await fleet.holders[0].run("node", "drain", "--cancel", "--by", "1d").exit == .code(2))
        }
    }

    /// Commands wait for a node that begins anew, and chunks are wanted on as many holders as the configuration says by now.
    @Test(.longForm, .timeLimit(.minutes(10))) func theQuorumFollowsTheConfiguration() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            try fleet.folder.write("docs", "text")
            #expect(try await fleet.owner.run("backup", fleet.folder.path + "/docs").exit == .code(0))
            let text = try String(contentsOfFile: fleet.owner.configuration, encoding: .utf8)
            for (quorum, areBelow) in [(2, true), (1, false)] {
                try text.replacingOccurrences(of: "replicas = 1", with: "replicas = \(quorum)")
                    .write(toFile: fleet.owner.configuration, atomically: true, encoding: .utf8)
                #expect(try await fleet.owner.run("reload").exit == .code(0))
                let status = try await fleet.owner.run("status", "--json").object(StatusReport.self)
                #expect(((status.owner?.chunksBelowQuorum ?? 0) > 0) == areBelow)
            }
        }
    }

    /// The blobs go to a larger disk, and the configuration says where.
    @Test(.longForm, .timeLimit(.minutes(10))) func aStoreMovesToAnotherDisk() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let holder = fleet.holders[0]
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            await holder.stop()
            let place = fleet.folder.path + "/larger"
            try FileManager.default.moveItem(atPath: holder.data + "/blobs", toPath: place)
            let moved = holder.with(["QULOUD_HOLDER_BLOB_DIR": place])
            try await moved.start()
            let audit = try await fleet.owner.run("audit", "--all")
            let scrub = try await moved.run("scrub")
            await moved.stop()
            #expect(audit.exit == .code(0) && scrub.exit == .code(0), "\(audit) \(scrub)")
        }
    }
}
