import Foundation
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

/// A backup of 20 MB meets a quota of 12 MiB.
@Suite struct FullQuotaTests {
    @Test(.timeLimit(.minutes(10))) func aFullQuotaIsNamedAndHasAWayOut() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            await fleet.holders[0].stop()
            let holder = fleet.holders[0].with(["QULOUD_HOLDER_GRANT": "12 MiB"])
            try await holder.start()
            do { try await story(fleet.owner, holder) } catch {
                await holder.stop()
                throw error
            }
            await holder.stop()
        }
    }

    private func story(_ owner: Node, _ holder: Node) async throws {
        let (large, small) = (try TestFolder(), try TestFolder())
        try Data(SeededEntropy(seed: 1).bytes(20_000_000)).write(to: URL(fileURLWithPath: large.path + "/video"))
        try small.write("note", "a few words")
        let failed = try await owner.run("backup", large.path)
        #expect(failed.exit == .code(3) && failed.text.contains("holder1 is full"), "\(failed)")
        #expect(failed.text.contains("prune --unfinished"), "\(failed)")
        #expect(failed.text.contains("may not fit"), "\(failed)")
        let status = try await owner.run("status", "--json")
        #expect(status.text.contains("holder_full"), "\(status)")
        #expect(try await holder.run("status", "--json").text.contains("grant_full"))

        let locked = try await owner.run("prune", "--unfinished")
        #expect(locked.exit == .code(0) && locked.text.contains("holdings unlock"), "\(locked)")
        let note = try await owner.run("backup", small.path)
        #expect(note.exit == .code(0), "\(note)")

        let member = try #require(try await holder.run("holdings", "--json").object(HoldingsReport.self).members.first)
        #expect(try await holder.run("holdings", "unlock", "nobody").exit == .code(10))
        #expect(try await holder.run("holdings", "unlock", member.id).exit == .code(0))
        #expect(try await owner.run("prune", "--unfinished").exit == .code(0))
        #expect(try await !holder.run("status", "--json").text.contains("grant_full"))
        try Data(SeededEntropy(seed: 2).bytes(3_000_000)).write(to: URL(fileURLWithPath: small.path + "/photo"))
        let photo = try await owner.run("backup", small.path)
        #expect(photo.exit == .code(0), "\(photo)")

        let extended = try await holder.run("holdings", "extend", member.id, "--json").object(ExtensionReport.self)
        #expect(
            try await holder.run("holdings", "--json").object(HoldingsReport.self).firstLeaseEndsAt == extended.until)
        #expect(try await holder.run("holdings", "extend", member.id, "--for", "401d").exit == .code(2))
    }
}
