import Foundation
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// Fixes and recoveries of a node that has only disks.
@Suite(.timeLimit(.minutes(10))) struct MendingTests {
    private struct Site {
        let folder: TestFolder
        let node: Node
        var words: String { folder.path + "/words" }
        var papers: String { folder.path + "/papers" }

        init(disks: [String] = ["usb"], _ options: String...) async throws {
            folder = try TestFolder()
            node = Node("nas", in: folder, Broker.everywhere)
            let phrase = try await node.make(with: ["init"] + options)
            try secret("words", phrase.joined(separator: " "))
            for name in disks + ["papers", "photos"] { mkdir("\(folder.path)/\(name)", 0o700) }
            for name in disks { try await node.must("stores", "add", name, "\(folder.path)/\(name)") }
            try folder.write("photos/one", "photo")
            try await node.must("sets", "add", "papers", papers)
        }

        func secret(_ name: String, _ text: String) throws {
            try folder.write(name, text)
            chmod("\(folder.path)/\(name)", 0o600)
        }

        @discardableResult
        func backUp() async throws -> String {
            try folder.write("papers/news", UUID().uuidString)
            return try await node.run("backup", "papers", "--json").object(BackupReport.self).snapshot
        }

        func move(_ name: String, to other: String) throws {
            try FileManager.default.moveItem(atPath: "\(folder.path)/\(name)", toPath: "\(folder.path)/\(other)")
        }

        func lose(_ prefixes: String...) throws {
            for name in try FileManager.default.contentsOfDirectory(atPath: node.data)
            where prefixes.contains(where: name.hasPrefix) { unlink("\(node.data)/\(name)") }
        }

        func snapshots(_ options: String...) async throws -> Set<String> {
            Set(try await node.run(["snapshots", "--json"] + options).lines(SnapshotReport.self).map(\.id))
        }

        /// The second disk alone has a set, a newer token and a set with a command. A new node recovers from the first.
        func recoverFromTheOlderDisk() async throws -> Node {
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

    private func text(_ path: String) -> String { (try? String(contentsOfFile: path, encoding: .utf8)) ?? "" }

    private func token(of node: Node) throws -> String {
        let names = try FileManager.default.contentsOfDirectory(atPath: node.data)
        return text(
            node.data + "/" + (try #require(names.first { $0.hasPrefix("notify-") && $0.hasSuffix(".secret") })))
    }

    private func gaps(_ kind: RecoveryGap.Kind, of node: Node) async throws -> [String] {
        try await node.status().machine.recoveryGaps?.filter { $0.kind == kind }.compactMap(\.name) ?? []
    }

    @Test func aRunningNodeTakesTheSettingsAndTokensOfALateDisk() async throws {
        let site = try await Site(disks: ["usb", "late"])
        let new = try await site.recoverFromTheOlderDisk()
        #expect(try token(of: new) == "first")
        try await new.start()
        _ = try await new.status()
        #expect(FileAccess.exists(new.data + "/rebooking"), "a late source may be a member with data to take over")
        try site.move("late-away", to: "late")
        try await new.must("stores", "add", "late", site.folder.path + "/late")
        try await eventually("the newer set applies") { try await gaps(.awaitingRestore, of: new).contains("photos") }
        #expect(try token(of: new) == "second")
        #expect(try await gaps(.withheld, of: new) == ["set shop (which runs a new shell command)"])
        unlink(new.data + "/recovered-settings.toml")
        #expect(try await gaps(.withheld, of: new).isEmpty)
        await new.stop()
    }

    @Test(.longForm) func aSecondRecoveryTakesThemTooAfterAFixThatDistrustsTheCatalog() async throws {
        let site = try await Site(disks: ["usb", "late"])
        let new = try await site.recoverFromTheOlderDisk()
        let fix = try await new.run("fix", "catalog", "--json").object(FixReport.self)
        #expect(fix.kept.contains { $0.contains("catalog.sqlite.before-") } && fix.recovery?.awaited?.count == 1)
        let report = try await new.run(
            "recover", "--from", site.folder.path + "/late-away", "--words-file", site.words, "--json"
        ).object(RecoverReport.self)
        #expect(report.settings?.sets == ["photos", "shop"] && report.settings?.commands == ["true"], "\(report)")
        #expect(try token(of: new) == "second")
        #expect(try await gaps(.awaitingRestore, of: new).sorted() == ["papers", "photos", "shop"])
        #expect(!FileAccess.exists(new.data + "/inheritance.json"))
    }

    private static let outdatedSets = [
        "set papers (which differs here)", "set photos (which is missing here, so it is not backed up)",
    ]

    /// Adds a set, changes a policy and backs up. Returns the configuration from before that.
    private func outgrowConfiguration(of site: Site) async throws -> String {
        let old = text(site.node.configuration)
        try await site.node.must("sets", "add", "photos", site.folder.path + "/photos")
        try await site.node.must("sets", "edit", "papers", "--keep-monthly", "7")
        try await site.backUp()
        return old
    }

    @Test func aReloadWarnsOfEachSetThatIsGone() async throws {
        let site = try await Site()
        let old = try await outgrowConfiguration(of: site)
        try await site.node.start()
        try old.write(toFile: site.node.configuration, atomically: false, encoding: .utf8)
        let said = try await site.node.run("reload").text
        #expect(said.contains("no longer has the set photos") && !said.contains("papers"), "\(said)")
        await site.node.stop()
    }

    @Test func aRecoveryWithoutACatalogNamesTheSetsThatAnOldConfigurationLacks() async throws {
        let site = try await Site()
        let node = site.node
        let old = try await outgrowConfiguration(of: site)
        try old.write(toFile: node.configuration, atomically: false, encoding: .utf8)
        try site.lose("catalog", "node.toml.last")
        let report = try await node.run("recover", "--words-file", site.words, "--json").object(RecoverReport.self)
        #expect(report.settings?.kept == Self.outdatedSets)
        #expect(try await gaps(.withheld, of: node) == Self.outdatedSets)
    }

    @Test func anOldCopyOfANodeNamesTheNewerSettingsThatItLacks() async throws {
        let site = try await Site()
        let (node, files) = (site.node, FileManager.default)
        try await site.backUp()
        let (configuration, copy) = (text(node.configuration), site.folder.path + "/copy")
        try files.copyItem(atPath: node.data, toPath: copy)
        try await node.must("sets", "add", "photos", site.folder.path + "/photos")
        try await node.must("sets", "edit", "papers", "--keep-monthly", "7")
        try await site.backUp()
        try files.removeItem(atPath: node.data)
        try files.moveItem(atPath: copy, toPath: node.data)
        try configuration.write(toFile: node.configuration, atomically: false, encoding: .utf8)

        try await node.start()
        // No backup is tried first: what the node finds when it opens the disk has to be enough.
        try await eventually("status calls the catalog outdated") {
            try await node.run("status").text.contains("is an old copy")
        }
        for command in [["snapshots"], ["find", "news"]] {
            let said = try await node.run(command).text
            #expect(said.contains("newer snapshots may be missing"), "\(command): \(said)")
        }
        for choice in ["latest", "--all"] {
            let said = try await node.run("restore", choice, "--dry-run", "--to", site.folder.path + "/back").text
            #expect(said.contains("is an old copy"), "\(choice): \(said)")
        }
        await node.stop()

        let report = try await node.run("recover", "--words-file", site.words, "--json").object(RecoverReport.self)
        let expected = Self.outdatedSets
        #expect(report.settings?.kept == expected)
        #expect(text(node.configuration) == configuration)
        try await site.backUp()
        #expect(try await gaps(.withheld, of: node) == expected)
        try await node.must("sets", "edit", "papers", "--keep-monthly", "7")
        #expect(try await gaps(.withheld, of: node) == [expected[1]])
    }

    /// Puts back a copy of the node from before its policy was lengthened. Returns the snapshots that the newer one keeps.
    /// - Parameter stale: a disk that is away once the copy has been made.
    private func rollBackPolicy(of site: Site, without stale: String? = nil, laterBackups: Int = 2) async throws -> Set<
        String
    > {
        let (node, files) = (site.node, FileManager.default)
        try await node.must("sets", "edit", "papers", "--keep-last", "1")
        var ids: Set = [try await site.backUp()]
        let (configuration, copy) = (text(node.configuration), site.folder.path + "/copy")
        try files.copyItem(atPath: node.data, toPath: copy)
        if let stale { try site.move(stale, to: "stale") }
        try await node.must("sets", "edit", "papers", "--keep-last", "9")
        for _ in 0..<laterBackups { ids.insert(try await site.backUp()) }
        try files.removeItem(atPath: node.data)
        try files.moveItem(atPath: copy, toPath: node.data)
        try configuration.write(toFile: node.configuration, atomically: false, encoding: .utf8)
        return ids
    }

    @Test func anOldCopyOfANodeForgetsNothingByItsOutdatedPolicy() async throws {
        let site = try await Site()
        let node = site.node
        let ids = try await rollBackPolicy(of: site)
        try await node.must("recover", "--words-file", site.words)

        // None of these chooses a policy.
        try await node.must("sets", "edit", "papers", "--exclude", "*.tmp")
        try await node.must("sets", "rename", "papers", "letters")
        let said = try await node.run("backup", "letters").text
        #expect(said.contains("the retention policy was not applied"), "\(said)")
        #expect(try await node.run("forget", "--policy").text.contains("nothing was forgotten"))
        #expect(try await site.snapshots().isStrictSuperset(of: ids))

        try FileManager.default.removeItem(atPath: node.data + "/recovered-settings.toml")
        try await node.must("backup", "letters")
        #expect(try await site.snapshots().count == 1)
    }

    @Test func anUndecidedOldCopyLeavesTheNewerSettingsToTheNextRecovery() async throws {
        let site = try await Site()
        _ = try await rollBackPolicy(of: site)
        try await site.node.must("recover", "--words-file", site.words)
        try await site.backUp()
        #expect(try await gaps(.settings, of: site.node).isEmpty)
        let new = Node("new", in: site.folder, Broker.everywhere)
        try await new.must(
            "recover", "--from", site.folder.path + "/usb", "--words-file", site.words, "--data-dir", new.data)
        #expect(text(new.configuration).contains("keep.last = 9"))
    }

    @Test func anOldCopyThatHasLostAForkLeavesThemToo() async throws {
        let site = try await Site(disks: ["odd", "even"])
        _ = try await rollBackPolicy(of: site, without: "odd", laterBackups: 6)
        try site.move("even", to: "away")
        try site.move("stale", to: "odd")
        try await site.node.must("sets", "edit", "papers", "--keep-last", "2")
        try await site.backUp()
        try site.move("away", to: "even")
        let recovery = try await site.node.run("recover", "--words-file", site.words)
        #expect(recovery.text.contains("the history forked here"), "\(recovery)")
        try await site.backUp()
        let new = Node("new", in: site.folder, Broker.everywhere)
        let sources = ["odd", "even"].flatMap { ["--from", "\(site.folder.path)/\($0)"] }
        _ = try await new.run(["recover", "--words-file", site.words, "--data-dir", new.data] + sources)
        #expect(text(new.configuration).contains("keep.last = 9"))
    }

    /// Backs up until the settings have left the log's tail, and takes the packs that have them off a disk.
    /// - Returns: what puts them back.
    private func hideSettings(of site: Site, on disk: String) async throws -> () throws -> Void {
        for _ in 0..<65 { try await site.backUp() }
        let store = "\(disk)/quloud-store/"
        let paths = try FileManager.default.subpathsOfDirectory(atPath: "\(site.folder.path)/\(store)")
        let packs = paths.filter { $0.count == 67 && !$0.contains(".") }
        try await site.backUp()
        for pack in packs { try site.move(store + pack, to: String(pack.suffix(64))) }
        return { for pack in packs { try site.move(String(pack.suffix(64)), to: store + pack) } }
    }

    @Test(.longForm, arguments: [false, true])
    func aPolicyWaitsForSettingsInAnUnreadPartOfTheLog(recoversAgain: Bool) async throws {
        let site = try await Site()
        let node = site.node
        try await node.must("sets", "edit", "papers", "--keep-last", "1")
        let configuration = text(node.configuration)
        try await node.must("sets", "edit", "papers", "--keep-last", "99")
        let putBack = try await hideSettings(of: site, on: "usb")
        try configuration.write(toFile: node.configuration, atomically: false, encoding: .utf8)
        try FileManager.default.removeItem(atPath: node.data)

        _ = try await node.run("recover", "--words-file", site.words)
        let status = try await node.run("status").text
        #expect(status.contains("custody log") && !status.contains("copy it from"), "\(status)")
        #expect(try await gaps(.unread, of: node).count == 1)
        #expect(try await node.run("forget", "--policy").text.contains("nothing was forgotten"))

        try putBack()
        _ = try await node.run(recoversAgain ? ["recover", "--words-file", site.words] : ["repair"])
        #expect(try await gaps(.unread, of: node).isEmpty)
        #expect(try await gaps(.withheld, of: node) == ["set papers (which differs here)"])
        #expect(text(node.data + "/recovered-settings.toml").contains("keep.last = 99"))
    }

    @Test(.longForm) func anOldCopyThatHasLostAForkLeavesUnreadSettingsToo() async throws {
        let site = try await Site(disks: ["odd", "even"])
        let (node, copy) = (site.node, site.folder.path + "/copy")
        try await site.backUp()
        let configuration = text(node.configuration)
        try FileManager.default.copyItem(atPath: node.data, toPath: copy)
        try site.move("odd", to: "stale")
        try await node.must("sets", "edit", "papers", "--keep-last", "99")
        let putBack = try await hideSettings(of: site, on: "even")
        try FileManager.default.removeItem(atPath: node.data)
        try FileManager.default.moveItem(atPath: copy, toPath: node.data)
        try configuration.write(toFile: node.configuration, atomically: false, encoding: .utf8)
        try site.move("even", to: "away")
        try site.move("stale", to: "odd")
        try await node.must("sets", "edit", "papers", "--keep-last", "2")
        try await site.backUp()
        try site.move("away", to: "even")

        let recovery = try await node.run("recover", "--words-file", site.words)
        #expect(try await gaps(.unread, of: node).count == 1, "\(recovery)")
        try putBack()
        _ = try await node.run("repair")
        try await site.backUp()
        #expect(try await gaps(.withheld, of: node) == ["set papers (which differs here)"])
        let new = Node("new", in: site.folder, Broker.everywhere)
        let sources = ["odd", "even"].flatMap { ["--from", "\(site.folder.path)/\($0)"] }
        _ = try await new.run(["recover", "--words-file", site.words, "--data-dir", new.data] + sources)
        #expect(text(new.configuration).contains("keep.last = 99"))
    }

    @Test func anOldConfigurationOnANewMachineForgetsNothing() async throws {
        let site = try await Site()
        let ids = try await rollBackPolicy(of: site)
        try FileManager.default.removeItem(atPath: site.node.data)
        try await site.node.must("recover", "--words-file", site.words)
        #expect(try await gaps(.withheld, of: site.node) == ["set papers (which differs here)"])
        try await site.backUp()
        #expect(try await site.snapshots().isStrictSuperset(of: ids))
    }

    @Test(arguments: [false, true])
    func theLongerBranchOfAForkDoesNotDecideOnThePolicy(isNewMachine: Bool) async throws {
        let site = try await Site(disks: ["odd", "even"])
        let ids = try await rollBackPolicy(of: site, without: "odd")
        try site.move("even", to: "away")
        try site.move("stale", to: "odd")
        for _ in 0..<4 { try await site.backUp() }
        try site.move("away", to: "even")
        let node = isNewMachine ? Node("new", in: site.folder, Broker.everywhere) : site.node
        let sources = ["odd", "even"].flatMap { ["--from", "\(site.folder.path)/\($0)"] }
        let options = isNewMachine ? sources + ["--data-dir", node.data] : []
        let recovery = try await node.run(["recover", "--words-file", site.words] + options)
        #expect(recovery.text.contains("the history forked here"), "\(recovery)")
        #expect(try await gaps(.withheld, of: node) == ["set papers (which differs here)"])
        guard !isNewMachine else { return }
        try await site.backUp()
        #expect(try await site.snapshots().isStrictSuperset(of: ids))
    }

    @Test func aFurtherRecoveryHoldsBackupsUntilTheMissedSnapshotIsRestored() async throws {
        let site = try await Site(disks: ["usb", "late"])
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
        #expect(try await gaps(.awaitingRestore, of: new).isEmpty)
    }

    @Test func aHoldDoesNotRecommendASnapshotThatWasForgotten() async throws {
        let site = try await Site()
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
        #expect(try await gaps(.awaitingRestore, of: new).isEmpty)
    }

    @Test func aDryRunOfARestoreWarnsOfWhatItCouldNotRead() async throws {
        let site = try await Site()
        try await site.backUp()
        func dryRun() async throws -> String {
            try await site.node.run("restore", "papers", "--dry-run", "--to", site.folder.path + "/back").text
        }
        #expect(try await !dryRun().contains("warning"))
        try site.move("usb", to: "away")
        #expect(try await dryRun().contains("the restore would fail now"))
    }

    @Test func aFixKeepsForgottenSnapshotsAndTheSchedule() async throws {
        let site = try await Site()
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
        #expect(try await gaps(.awaitingRestore, of: site.node).isEmpty)
        try await site.node.must("undelete", ids[0])
    }

    @Test func aBrokerThatNobodyHasJoinedCostsABackupNothing() async throws {
        let site = try await Site("--listen", "127.0.0.1:\(try NATSServerProcess.freePort())")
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
        let site = try await Site("--listen", address, "--quorum", "1")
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
