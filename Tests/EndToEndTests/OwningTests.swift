import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// What owners of nodes do now and then.
@Suite struct OwningTests {
    /// The configuration changes while the node runs; a wrong one changes nothing.
    @Test(.longForm, .timeLimit(.minutes(10))) func aNodeReadsItsConfigurationAgain() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let holder = fleet.holders[0]
            try fleet.folder.write("docs", "text")
            #expect(try await fleet.owner.run("backup", fleet.folder.path + "/docs").exit == .code(0))
            let kept = try await holder.run("holdings", "--json").object(HoldingsReport.self)
            #expect(kept.stored.chunks > 2 && kept.runs == 1 && kept.capacityBytes == 100 << 30)
            let scrubbed = try await holder.run("scrub", "--json").object(ScrubReport.self)
            #expect(scrubbed.chunks == kept.stored.chunks && scrubbed.damaged == 0)

            let text = try String(contentsOfFile: holder.configuration, encoding: .utf8)
            try text.replacingOccurrences(of: "#capacity = \"100 GiB\"", with: "capacity = \"3 GiB\"")
                .write(toFile: holder.configuration, atomically: true, encoding: .utf8)
            #expect(try await holder.run("reload").exit == .code(0))
            try await eventually("it has the new capacity") {
                (try? await holder.run("holdings", "--json").object(HoldingsReport.self))?.capacityBytes == 3 << 30
            }
            try "[holder]\ncapacity = 7 apples".write(
                toFile: holder.configuration, atomically: true, encoding: .utf8)
            let wrong = try await holder.run("reload")
            #expect(wrong.exit == .code(2), "\(wrong)")
            try text.write(toFile: holder.configuration, atomically: true, encoding: .utf8)
            holder.process?.signal(SIGHUP)
            try await eventually("it has the old capacity") {
                (try? await holder.run("holdings", "--json").object(HoldingsReport.self))?.capacityBytes == 100 << 30
            }
            #expect(try await fleet.owner.run("audit", "--all").exit == .code(0))
        }
    }

    /// A second machine sees and restores what the first backs up, and never backs up itself.
    @Test(.longForm, .timeLimit(.minutes(10))) func aSecondMachineReadsOnly() async throws {
        try await Fleet.with(holders: 2, quorum: 2, login: .password) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 1)
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            // One holder comes later; the file that is wanted most comes first.
            await fleet.holders[1].stop()
            try fleet.folder.write("words", fleet.words.joined(separator: " "))
            chmod(fleet.folder.path + "/words", 0o600)
            let second = Node(
                "second", in: fleet.folder, fleet.broker.settings.merging(["QULOUD_HOLDER_ENABLED": "false"]) { $1 })
            let recovering = try await second.begin(
                "recover", "--words-file", fleet.folder.path + "/words", "--broker", fleet.broker.url, "--data-dir",
                second.data, "--read-only", "--wait", "1m", "--first", documents.path + "/inside", "--to",
                second.folder + "/first", "--json")
            let first = second.folder + "/first" + documents.path + "/inside/zeros"
            try await eventually("the first folder is back") { access(first, F_OK) == 0 }
            try await fleet.holders[1].start()
            let recovered = await recovering.outcome()
            #expect(recovered.exit == .code(0), "\(recovered)")
            #expect(try recovered.object(RecoverReport.self).first?.files == 4, "\(recovered)")

            // What is not there to come first keeps nothing else from coming back.
            let third = Node(
                "third", in: fleet.folder, fleet.broker.settings.merging(["QULOUD_HOLDER_ENABLED": "false"]) { $1 })
            let other = try await third.run(
                "recover", "--words-file", fleet.folder.path + "/words", "--broker", fleet.broker.url, "--data-dir",
                third.data, "--read-only", "--first", documents.path + "/nowhere", "--to", third.folder + "/first")
            #expect(
                other.exit == .code(3) && other.text.contains("the files named with --first were not restored"),
                "\(other)")
            #expect(try await third.run("snapshots", "--json").lines(SnapshotReport.self).count == 1)

            let backup = try await second.run("backup", documents.path)
            #expect(backup.exit == .code(2) && backup.text.contains("this node is read-only"), "\(backup)")
            try documents.write("new", [1])
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
            try await second.start()
            try await eventually("it follows") {
                let listed = try await second.run("snapshots", "--json")
                return listed.lines(SnapshotReport.self).count == 2
            }
            let restored = try await second.run(
                "restore", "latest", documents.path + "/new", "--to", second.folder + "/out")
            await second.stop()
            #expect(restored.exit == .code(0), "\(restored)")
            // The first machine's history is as it was.
            #expect(try await fleet.owner.run("backup", documents.path).exit == .code(0))
        }
    }

    @Test(.timeLimit(.minutes(10))) func aPauseHoldsWhatTheNodeDoesByItself() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let pause = try await fleet.owner.run("pause", "1h")
            #expect(pause.exit == .code(0) && pause.text.contains("background work is paused until"), "\(pause)")
            #expect(try await fleet.status().hold?.until != nil)
            try fleet.folder.write("docs", "text")
            #expect(try await fleet.owner.run("backup", fleet.folder.path + "/docs").exit == .code(0))
            #expect(try await fleet.owner.run("resume").exit == .code(0))
            #expect(try await fleet.status().hold == nil)
            #expect(try await fleet.owner.run("pause", "never").exit == .code(2))
        }
    }

    /// A first backup goes to a friend on a disk, and over the line only the word that it is there.
    @Test(.timeLimit(.minutes(10))) func aDiskIsCarriedToAnotherMachine() async throws {
        try await Fleet.with(holders: 1, quorum: 2) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 2)
            let disk = fleet.folder.path + "/disk"
            mkdir(disk, 0o755)
            // The node would upload the second copy by itself.
            #expect(try await fleet.owner.run("pause", "1h").exit == .code(0))
            let export = try await fleet.owner.run("export", disk, documents.path)
            #expect(export.exit == .code(0) && export.text.contains("quloud import"), "\(export)")
            let held = try await fleet.holders[0].run("holdings", "--json").object(HoldingsReport.self)
            #expect(held.stored.chunks == 0, "an export uploads nothing")
            _ = try await fleet.owner.run("heal")
            let healed = try await fleet.holders[0].run("holdings", "--json").object(HoldingsReport.self)
            #expect(healed.stored.chunks > 0)

            let friend = try await fleet.join(2)
            do {
                let taken = try await friend.run("import", disk, "--json").object(ImportReport.self)
                #expect(taken.chunks > 5 && taken.damaged == 0 && taken.known == 0)
                let again = try await friend.run("import", disk, "--json").object(ImportReport.self)
                #expect(again.chunks == 0 && again.known == taken.chunks)
                // The disk stays away, and is given up.
                try await eventually("the disk's copies are given up") {
                    _ = try await fleet.owner.run("audit", "--all")
                    return try await fleet.status().chunksBelowQuorum > 0
                }
                let heal = try await fleet.owner.run("heal", "--json").object(HealReport.self)
                #expect(heal.stillBelow == 0 && heal.replicasPlaced == 0, "\(heal)")
                #expect(try await fleet.owner.run("audit", "--all").text.contains("valid"))
                #expect(try await fleet.status().chunksBelowQuorum == 0)
            } catch {
                await friend.stop()
                throw error
            }
            await friend.stop()
        }
    }

    /// The disk's holder meets the node at the broker that this one runs, whatever address that listens on.
    @Test(.timeLimit(.minutes(10)), arguments: ["127.0.0.1:0", "[::1]:0"])
    func aDiskIsFilledBesideTheNodesOwnBroker(listen: String) async throws {
        let folder = try TestFolder()
        let node = Node("nas", in: folder, ["QULOUD_HOLDER_ALLOW_UNSAFE_FILESYSTEM": "true"])
        try await node.make("--quorum", "1", "--no-holder", "--listen", listen)
        try await node.start()
        try folder.write("docs", "text")
        let export = try await node.run("export", folder.path, folder.path + "/docs")
        await node.stop()
        #expect(export.exit == .code(0) && export.text.contains("quloud import"), "\(export)")
    }
}
