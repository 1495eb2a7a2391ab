import Foundation
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

extension DiskSite {
    /// The second disk alone has a set, a newer token and a set with a command. A new node recovers from the first.
    fileprivate func recoverFromTheOlderDisk() async throws -> Node {
        try secret("token", "first")
        try await node.must("notify", "add", "ntfy", "http://127.0.0.1:9/", "--secret-file", folder.path + "/token")
        try await backUp()
        try move("usb", to: "usb-away")
        try secret("token", "second")
        try await node.must("sets", "add", "photos", folder.path + "/photos")
        try await node.must("sets", "add", "shop", folder.path + "/photos", "-o", "before=true")
        try await backUp()
        try move("usb-away", to: "usb")
        try move("late", to: "late-away")
        unlink(folder.path + "/token")
        let new = Node("new", in: folder, Broker.everywhere.merging(["QULOUD_PAGE_LISTEN": "127.0.0.1:0"]) { $1 })
        _ = try await new.run(
            "recover", "--from", folder.path + "/usb", "--words-file", words, "--data-dir", new.data)
        return new
    }
}

/// Fixes and recoveries of a node that has only disks.
@Suite(.timeLimit(.minutes(10))) struct MendingTests {
    private func text(_ path: String) -> String { (try? String(contentsOfFile: path, encoding: .utf8)) ?? "" }

    private func token(of node: Node) throws -> String {
        let names = try FileManager.default.contentsOfDirectory(atPath: node.data)
        return text(
            node.data + "/" + (try #require(names.first { $0.hasPrefix("notify-") && $0.hasSuffix(".secret") })))
    }

    @Test func aRunningNodeTakesTheSettingsAndTokensOfALateDisk() async throws {
        let site = try await DiskSite(disks: ["usb", "late"])
        let new = try await site.recoverFromTheOlderDisk()
        #expect(try token(of: new) == "first")
        try await new.start()
        _ = try await new.status()
        #expect(FileAccess.exists(new.data + "/rebooking"), "a late source may be a member with data to take over")
        try site.move("late-away", to: "late")
        try await new.must("stores", "add", "late", site.folder.path + "/late")
        try await eventually("the newer set applies") { try await new.gaps(.awaitingRestore).contains("photos") }
        #expect(try token(of: new) == "second")
        #expect(try await new.gaps(.withheld) == ["set shop (which runs a new shell command)"])
        unlink(new.data + "/recovered-settings.toml")
        #expect(try await new.gaps(.withheld).isEmpty)
        await new.stop()
    }

    @Test(.longForm) func aSecondRecoveryTakesThemTooAfterAFixThatDistrustsTheCatalog() async throws {
        let site = try await DiskSite(disks: ["usb", "late"])
        let new = try await site.recoverFromTheOlderDisk()
        let fix = try await new.run("fix", "catalog", "--json").object(FixReport.self)
        #expect(fix.kept.contains { $0.contains("catalog.sqlite.before-") } && fix.recovery?.awaited?.count == 1)
        let report = try await new.run(
            "recover", "--from", site.folder.path + "/late-away", "--words-file", site.words, "--json"
        ).object(RecoverReport.self)
        #expect(report.settings?.sets == ["photos", "shop"] && report.settings?.commands == ["true"], "\(report)")
        #expect(try token(of: new) == "second")
        #expect(try await new.gaps(.awaitingRestore).sorted() == ["papers", "photos", "shop"])
        #expect(!FileAccess.exists(new.data + "/inheritance.json"))
    }

    @Test func aFurtherRecoveryHoldsBackupsUntilTheMissedSnapshotIsRestored() async throws {
        let site = try await DiskSite(disks: ["usb", "late"])
        try await site.backUp()
        try site.move("usb", to: "usb-away")
        let missed = try await site.backUp()
        let news = text(site.papers + "/news")
        try site.move("usb-away", to: "usb")
        try site.move("late", to: "late-away")
        let new = Node("new", in: site.folder, Broker.everywhere)
        let (usb, late) = (site.folder.path + "/usb", site.folder.path + "/late")
        _ = try await new.run("recover", "--from", usb, "--words-file", site.words, "--data-dir", new.data)
        try await new.must("recover", "--without", "late")
        try await new.must("stores", "add", "usb", usb)
        try await new.must("restore", "papers", "--to", "/", "--overwrite")
        for _ in 0..<2 { _ = try await new.run("backup", "papers") }
        try site.move("late-away", to: "late")

        let recovery = try await new.run("recover", "--from", late, "--words-file", site.words).text
        #expect(recovery.contains("forked") && recovery.contains("restore \(missed.prefix(12))"), "\(recovery)")
        let refused = try await new.run("backup", "papers")
        #expect(refused.exit == .code(13) && refused.text.contains(missed.prefix(12)), "\(refused)")
        try await new.must("restore", missed, "--to", "/", "--overwrite")
        #expect(text(site.papers + "/news") == news)
        #expect(try await new.gaps(.awaitingRestore).isEmpty)
    }

    @Test func aHoldDoesNotRecommendASnapshotThatWasForgotten() async throws {
        let site = try await DiskSite()
        try await site.backUp()
        let bad = try await site.backUp()
        try await site.node.must("forget", bad)
        let (new, usb) = (Node("new", in: site.folder, Broker.everywhere), site.folder.path + "/usb")
        try await new.must("recover", "--from", usb, "--words-file", site.words, "--data-dir", new.data)
        try await new.must("restore", "papers", "--to", "/", "--overwrite")

        let recovery = try await new.run("recover", "--with-forgotten", "--words-file", site.words)
        for said in [recovery, try await new.run("status"), try await new.run("backup", "papers")] {
            #expect(said.text.contains("look at it first with `quloud ls \(bad.prefix(12))`"), "\(said)")
        }
        try await new.must("ls", String(bad.prefix(12)))
        try await new.must("accept", "papers")
        try await new.must("backup", "papers")
        #expect(try await new.gaps(.awaitingRestore).isEmpty)
    }

    @Test func aDryRunOfARestoreWarnsOfWhatItCouldNotRead() async throws {
        let site = try await DiskSite()
        try await site.backUp()
        func dryRun() async throws -> String {
            try await site.node.run("restore", "papers", "--dry-run", "--to", site.folder.path + "/back").text
        }
        #expect(try await !dryRun().contains("warning"))
        try site.move("usb", to: "away")
        #expect(try await dryRun().contains("the restore would fail now"))
    }

    @Test func aFixKeepsForgottenSnapshotsAndTheSchedule() async throws {
        let site = try await DiskSite()
        let ids = [try await site.backUp(), try await site.backUp(), try await site.backUp()]
        for id in ids.prefix(2) { try await site.node.must("forget", id) }
        try await site.node.must("fix", "catalog")
        #expect(try await site.snapshots("--forgotten") == Set(ids.prefix(2)))
        try await site.node.must("recover", "--with-forgotten", "--words-file", site.words)
        #expect(try await site.snapshots() == Set(ids))

        try await site.backUp()
        try await site.node.must("forget", ids[0])
        try site.lose("catalog.sqlite", "owner.key")
        try await site.node.must("fix", "--words-file", site.words)
        #expect(try await site.node.gaps(.awaitingRestore).isEmpty)
        try await site.node.must("undelete", ids[0])
    }

    @Test func aBrokerThatNobodyHasJoinedCostsABackupNothing() async throws {
        let site = try await DiskSite("--listen", "127.0.0.1:\(try NATSServerProcess.freePort())")
        try site.folder.write("papers/news", "old")
        try await site.node.must("backup", "papers")
        try site.folder.write("papers/news", "longer")
        for more in [[], ["--delete"]] {
            let dry = try await site.node.run(["restore", "papers", "--to", "/", "--overwrite", "--dry-run"] + more)
            #expect(dry.text.contains("would replace \(site.papers)/news"), "\(dry)")
        }
        try "[owner\n".write(toFile: site.node.configuration, atomically: true, encoding: .utf8)
        #expect(try await site.node.run("status").text.contains("`quloud fix config`"))
    }

    @Test(.longForm) func theFirstHolderOnALoopbackBrokerIsUsed() async throws {
        let address = "127.0.0.1:\(try NATSServerProcess.freePort())"
        let site = try await DiskSite("--listen", address, "--quorum", "1")
        try await site.node.must("config", "set", "page.listen", "127.0.0.1:0")
        // A set that has had no backup gets one as soon as the node starts.
        try await site.backUp()
        try await site.node.start()
        try await site.node.must("backup", "papers")
        #expect(try await site.node.status().owner?.isAlone == true)
        let holder = Node(
            "holder", in: site.folder, Broker.everywhere.merging(["QULOUD_PAGE_LISTEN": "127.0.0.1:0"]) { $1 })
        try await holder.make(
            "--broker", "nats://\(address)", "--user", "quloud", "--password-file",
            site.node.data + "/broker/broker.password", "--no-owner")
        try await holder.start()
        try await eventually("the holder is noticed") { try await site.node.status().owner?.isAlone != true }
        try await site.backUp()
        #expect(!holder.packs.isEmpty)
        await holder.stop()
        await site.node.stop()
    }
}
