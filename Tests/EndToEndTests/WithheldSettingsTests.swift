import Foundation
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// A node with outdated settings neither applies them to newer snapshots nor saves them over the newer ones.
@Suite(.timeLimit(.minutes(10))) struct WithheldSettingsTests {
    private func text(_ path: String) -> String { (try? String(contentsOfFile: path, encoding: .utf8)) ?? "" }

    private static let outdatedSets = [
        "set papers (which differs here)", "set photos (which is missing here, so it is not backed up)",
    ]

    /// Adds a set, changes a policy and backs up. Returns the configuration from before that.
    private func outgrowConfiguration(of site: DiskSite) async throws -> String {
        let old = text(site.node.configuration)
        try await site.node.must("sets", "add", "photos", site.folder.path + "/photos")
        try await site.node.must("sets", "edit", "papers", "--keep-monthly", "7")
        try await site.backUp()
        return old
    }

    @Test func aReloadWarnsOfEachSetThatIsGone() async throws {
        let site = try await DiskSite()
        let old = try await outgrowConfiguration(of: site)
        try await site.node.start()
        try old.write(toFile: site.node.configuration, atomically: false, encoding: .utf8)
        let said = try await site.node.run("reload").text
        #expect(said.contains("no longer has the set photos") && !said.contains("papers"), "\(said)")
        await site.node.stop()
    }

    @Test func aRecoveryWithoutACatalogNamesTheSetsThatAnOldConfigurationLacks() async throws {
        let site = try await DiskSite()
        let node = site.node
        let old = try await outgrowConfiguration(of: site)
        try old.write(toFile: node.configuration, atomically: false, encoding: .utf8)
        try site.lose("catalog", "node.toml.last")
        let report = try await node.run("recover", "--words-file", site.words, "--json").object(RecoverReport.self)
        #expect(report.settings?.kept == Self.outdatedSets)
        #expect(try await node.gaps(.withheld) == Self.outdatedSets)
    }

    @Test func anOldCopyOfANodeNamesTheNewerSettingsThatItLacks() async throws {
        let site = try await DiskSite()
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
        #expect(try await node.gaps(.withheld) == expected)
        try await node.must("sets", "edit", "papers", "--keep-monthly", "7")
        #expect(try await node.gaps(.withheld) == [expected[1]])
    }

    /// Puts back a copy of the node from before its policy was lengthened. Returns the snapshots that the newer one keeps.
    /// - Parameter stale: a disk that is away once the copy has been made.
    private func rollBackPolicy(of site: DiskSite, without stale: String? = nil, laterBackups: Int = 2) async throws
        -> Set<
            String
        >
    {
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
        let site = try await DiskSite()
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
        let site = try await DiskSite()
        _ = try await rollBackPolicy(of: site)
        try await site.node.must("recover", "--words-file", site.words)
        try await site.backUp()
        #expect(try await site.node.gaps(.settings).isEmpty)
        let new = Node("new", in: site.folder, Broker.everywhere)
        try await new.must(
            "recover", "--from", site.folder.path + "/usb", "--words-file", site.words, "--data-dir", new.data)
        #expect(text(new.configuration).contains("keep.last = 9"))
    }

    @Test func anOldCopyThatHasLostAForkLeavesThemToo() async throws {
        let site = try await DiskSite(disks: ["odd", "even"])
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
    private func hideSettings(of site: DiskSite, on disk: String) async throws -> () throws -> Void {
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
        let site = try await DiskSite()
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
        #expect(try await node.gaps(.unread).count == 1)
        #expect(try await node.run("forget", "--policy").text.contains("nothing was forgotten"))

        try putBack()
        _ = try await node.run(recoversAgain ? ["recover", "--words-file", site.words] : ["repair"])
        #expect(try await node.gaps(.unread).isEmpty)
        #expect(try await node.gaps(.withheld) == ["set papers (which differs here)"])
        #expect(text(node.data + "/recovered-settings.toml").contains("keep.last = 99"))
    }

    @Test(.longForm) func anOldCopyThatHasLostAForkLeavesUnreadSettingsToo() async throws {
        let site = try await DiskSite(disks: ["odd", "even"])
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
        #expect(try await node.gaps(.unread).count == 1, "\(recovery)")
        try putBack()
        _ = try await node.run("repair")
        try await site.backUp()
        #expect(try await node.gaps(.withheld) == ["set papers (which differs here)"])
        let new = Node("new", in: site.folder, Broker.everywhere)
        let sources = ["odd", "even"].flatMap { ["--from", "\(site.folder.path)/\($0)"] }
        _ = try await new.run(["recover", "--words-file", site.words, "--data-dir", new.data] + sources)
        #expect(text(new.configuration).contains("keep.last = 99"))
    }

    @Test func anOldConfigurationOnANewMachineForgetsNothing() async throws {
        let site = try await DiskSite()
        let ids = try await rollBackPolicy(of: site)
        try FileManager.default.removeItem(atPath: site.node.data)
        try await site.node.must("recover", "--words-file", site.words)
        #expect(try await site.node.gaps(.withheld) == ["set papers (which differs here)"])
        try await site.backUp()
        #expect(try await site.snapshots().isStrictSuperset(of: ids))
    }

    @Test(arguments: [false, true])
    func theLongerBranchOfAForkDoesNotDecideOnThePolicy(isNewMachine: Bool) async throws {
        let site = try await DiskSite(disks: ["odd", "even"])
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
        #expect(try await node.gaps(.withheld) == ["set papers (which differs here)"])
        guard !isNewMachine else { return }
        try await site.backUp()
        #expect(try await site.snapshots().isStrictSuperset(of: ids))
    }
}
