import Foundation
import Glibc
import QuloudDaemon
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite struct StoryTests {
    /// What `scripts/quickstart` shows: loss on three holders is found, named and healed, and the owner's machine is not
    /// needed to get everything back.
    @Test(.timeLimit(.minutes(10))) func aFolderOutlivesItsHoldersAndItsOwner() async throws {
        try await Fleet.with(holders: 5) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents")
            let before = try description(of: documents.path)

            let backup = try await fleet.owner.run("backup", documents.path, "--json")
            #expect(backup.exit == .code(0), "\(backup)")
            #expect(try backup.object(BackupReport.self).isProtected)
            let chunks = try await fleet.status().chunks
            let status = try await fleet.status()
            #expect(status.valid + status.unproved == 3 * chunks)

            let clean = try await fleet.owner.run("audit", "--json")
            #expect(clean.exit == .code(0), "\(clean)")
            #expect(try clean.object(AuditReport.self).valid == 3 * chunks)

            let expected = try await damage(fleet)
            let damaged = try await fleet.owner.run("audit", "--json")
            #expect(damaged.exit == .code(4), "\(damaged)")
            let report = try damaged.object(AuditReport.self)
            let lost = report.lost
            let counts = lost.map { ($0.label, 1) } + report.silent.map { ($0.label, $0.givenUp) }
            #expect(Dictionary(counts, uniquingKeysWith: +) == expected)
            #expect(lost.allSatisfy { !$0.reason.isEmpty && $0.chunk.count == 64 })

            let heal = try await fleet.owner.run("heal", "--json")
            #expect(heal.exit == .code(0), "\(heal)")
            #expect(try heal.object(HealReport.self).replicasPlaced == expected.values.reduce(0, +))
            let again = try await fleet.owner.run("audit", "--json")
            #expect(again.exit == .code(0), "\(again)")
            #expect(try again.object(AuditReport.self).valid == 3 * chunks)

            let restored = try await recover(fleet, snapshots: 1)
            #expect(try description(of: restored + documents.path) == before)
        }
    }

    /// What `ls` prints, other commands take; and so does what a person would write instead.
    @Test(.longForm, .timeLimit(.minutes(10))) func everyCommandUnderstandsTheSamePaths() async throws {
        try await Fleet.with(holders: 3) { fleet in
            let folder = fleet.folder.path
            let odd = Array("caf".utf8) + [0xE9]
            for name in ["/docs", "/docs/sub"] { mkdir(folder + name, 0o755) }
            try fleet.folder.write("docs/sub/a", "A")
            let path = Array((folder + "/docs/").utf8) + odd + [0]
            close(open(path.map(CChar.init(bitPattern:)), O_CREAT | O_WRONLY, 0o644))
            symlink("docs", folder + "/link")
            let backup = try await fleet.owner.run("backup", folder + "/link")
            #expect(backup.exit == .code(0), "\(backup)")
            let listed = try await fleet.owner.run("ls", "latest", folder + "/link/")
            #expect(listed.text == "$'\(folder)/docs/caf\\351'\n\(folder)/docs/sub/\n", "\(listed)")
            let all = [
                "/", folder, "\(folder)/docs", "\(folder)//docs/./sub/a", "\(folder.dropFirst())/docs/sub/a",
                "\(folder)/link/sub",
            ]
            for (number, typed) in all.enumerated() {
                let restored = try await fleet.owner.run("restore", "latest", typed, "--to", "\(folder)/out \(number)")
                #expect(restored.exit == .code(0), "\(typed): \(restored)")
            }
            let missing = try await fleet.owner.run("ls", "latest", "/no/such")
            #expect(missing.exit == .code(10), "\(missing)")
        }
    }

    /// Deletes, falsifies, kills. Returns how many replicas each holder has lost by it.
    private func damage(_ fleet: Fleet) async throws -> [String: Int] {
        let kept = try await fleet.replicas()
        let order = fleet.holders.sorted { kept[$0.name, default: 0] < kept[$1.name, default: 0] }.suffix(3)
        let (rotten, lazy, dead) = (order[order.startIndex], order[order.startIndex + 1], order[order.startIndex + 2])
        let harmed = lazy.blobs.prefix(3)
        #expect(harmed.count == 3)
        for blob in harmed { try blob.damage() }
        // Of another chunk, so that one copy at least is left of each.
        try #require(rotten.blobs.first { !harmed.map(\.chunk).contains($0.chunk) }).damage()
        await dead.stop(SIGKILL)
        return [lazy.name: 3, rotten.name: 1, dead.name: kept[dead.name, default: 0]]
    }

    /// Destroys the owner's machine, and restores on a new one with the words. Returns where to.
    private func recover(_ fleet: Fleet, snapshots: Int) async throws -> String {
        await fleet.owner.stop(SIGKILL)
        try FileManager.default.removeItem(atPath: fleet.owner.folder)
        let fresh = Node("fresh", in: fleet.folder, fleet.owner.settings)
        #expect(fleet.words.count == 24)
        let recovered = try await fleet.recover(on: fresh, "--json")
        #expect(recovered.exit == .code(0), "\(recovered)")
        let report = try recovered.object(RecoverReport.self)
        #expect(report.snapshots == snapshots)
        #expect(report.missingChunks == 0)
        let target = fleet.folder.path + "/restored"
        let restored = try await fresh.run("restore", "latest", "--to", target, "--json")
        #expect(restored.exit == .code(0), "\(restored)")
        return target
    }
}
