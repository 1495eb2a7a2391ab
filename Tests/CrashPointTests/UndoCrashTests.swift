import Glibc
import QuloudCore
import QuloudFiles
import QuloudSystem
import QuloudTestKit
import Testing

/// A power cut after each step of a restore, followed by its undo.
///
/// The journal is on a simulated disk. The files are on a real one and keep every change, which is the worst case for an
/// undo: it knows files by inodes and times, which the simulated disk does not keep.
@Suite(.serialized) struct UndoCrashTests {
    private typealias Step = @Sendable (any UndoableTree) async throws -> Void

    private static func attributes(_ mode: UInt16) -> EntryAttributes {
        EntryAttributes(mode: mode, user: geteuid(), group: getegid(), modifiedSeconds: 1000, modifiedNanoseconds: 0)
    }

    private static func path(_ text: String) throws -> TreePath { try #require(TreePath(Array("site/\(text)".utf8))) }

    private static func file(_ name: String) -> Step {
        { tree in
            let file = SmallFile(path: try path(name), content: Array("restored".utf8), attributes: attributes(0o640))
            for result in await tree.makeFiles([file]) { _ = try result.get() }
        }
    }

    private static let announcement: Step = { tree in
        let saved = attributes(0o640)
        let files = try ["added", "changed", "new/inner"].map { ManifestRecord.file(try path($0), saved, size: 8, []) }
        let links = [
            ManifestRecord.symlink(try path("link"), saved, target: Array("added".utf8)),
            .hardLink(try path("twin"), original: try path("added")),
        ]
        try await tree.expect([.directory(try path("new"), saved)] + files + links)
    }

    private static let changes: [Step] = [
        file("added"), file("changed"),
        { _ = try await $0.makeSymlink(path("link"), target: Array("added".utf8), attributes: attributes(0o777)) },
        { _ = try await $0.makeDirectory(path("new"), isReset: true) },
        file("new/inner"),
        { _ = try await $0.makeHardLink(path("twin"), to: path("added")) },
        { _ = try await $0.makeDirectory(path("was a file"), isReset: true) },
        file("was a file/inner"),
        { _ = try await $0.finishDirectory(path("private"), origin: .found, attributes: attributes(0o755)) },
        { try await $0.setAside(path("extra/file")) },
        { try await $0.setAside(path("extra")) },
        { try await $0.makeFile(path("large"), size: 9 << 20, continuing: nil).write([1], from: 0, count: 1, at: 0) },
    ]

    private static func fill(_ site: String) throws {
        for folder in ["", "/private", "/extra"] { try #require(mkdir(site + folder, 0o700) == 0) }
        for name in ["changed", "was a file", "extra/file"] {
            try AtomicFile.write(Array(name.utf8), to: Array("\(site)/\(name)".utf8), permissions: 0o600)
        }
    }

    /// Each entry with its mode and content.
    private static func sketch(_ folder: String) throws -> [String] {
        let directory = try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY)
        return try directory.names().sorted { $0.lexicographicallyPrecedes($1) }.flatMap { name in
            let (status, path) = (try directory.status(of: name), "\(folder)/\(String(decoding: name, as: UTF8.self))")
            let content = status.kind == .file ? try AtomicFile.read(Array(path.utf8), sizeMax: 100) : nil
            return ["\(path) \(status.permissions) \(content ?? [])"]
                + (status.kind == .directory ? try sketch(path) : [])
        }
    }

    private static func helper(on folder: String) -> HelperClient {
        HelperClient(socket: nil, state: HelperState(folder: "\(folder)/restores"))
    }

    /// - Parameter meanwhile: what happens to the files before the undo.
    private func undo(
        after steps: [Step], seed: UInt64 = 0, meanwhile: (String) throws -> Void = { _ in }
    ) async throws -> (report: UndoReport, isAsBefore: Bool) {
        try await withTemporaryFolder { target in
            let (site, disk) = ("\(target)/site", try SimulatedDisk())
            try Self.fill(site)
            try #require(mkdir("\(disk.folder)/restores", 0o700) == 0)
            try disk.killProcess()
            let before = try Self.sketch(site)
            let plan = UndoablePlan(
                title: "test", target: Array(target.utf8), overwrites: true, tops: [Array(site.utf8)])
            let tree = try await Self.helper(on: disk.folder).begin(plan)
            for step in steps { try await step(tree) }
            var generator = SplitMix(seed)
            let folder = try disk.cutPower(choosing: &generator)
            await tree.close()
            try meanwhile(site)
            let report = try await Self.helper(on: folder).undo(tree.id)
            return (report, try Self.sketch(site) == before)
        }
    }

    @Test(arguments: [true, false]) func anUndoAfterAPowerCutTakesBackEverything(announces: Bool) async throws {
        for count in 0...Self.changes.count {
            for seed: UInt64 in 1...4 {
                let steps = (announces ? [Self.announcement] : []) + Self.changes.prefix(count)
                let (report, isAsBefore) = try await undo(after: steps, seed: seed + UInt64(count) * 4)
                #expect(isAsBefore, "after \(count) changes, with seed \(seed)")
                #expect(report.reasons == [] && report.wasInterrupted == nil, "\(report.reasons)")
            }
        }
    }

    @Test func aFileThatSomebodyElseHasAddedStaysAndIsNamed() async throws {
        let (report, isAsBefore) = try await undo(after: [Self.announcement]) { site in
            try AtomicFile.write([1], to: Array("\(site)/added".utf8), permissions: 0o600)
        }
        #expect(!isAsBefore && report.removed == 0)
        #expect(report.reasons.count == 1 && report.reasons.allSatisfy { $0.contains("site/added") })
    }

    @Test func aFileWhoseDataWasLostIsRemoved() async throws {
        for seed: UInt64 in 1...4 {
            let (report, isAsBefore) = try await undo(after: [Self.announcement, Self.file("added")], seed: seed) {
                try #require(truncate("\($0)/added", 0) == 0)
            }
            #expect(isAsBefore && report.problems == 0)
        }
    }

    @Test func foldersGetTheirTimesBackUnlessSomebodyHasChangedThem() async throws {
        try await withTemporaryFolder { target in
            let site = "\(target)/site"
            try Self.fill(site)
            func folder(_ name: String) throws -> FileDescriptor {
                try FileDescriptor.open(Array((site + name).utf8), O_RDONLY | O_DIRECTORY)
            }
            try #require(mkdir(site + "/busy", 0o700) == 0)
            let names = ["", "/private", "/extra", "/busy"]
            for name in names { try folder(name).setModified(seconds: 500, nanoseconds: 7) }
            let helper = Self.helper(on: target)
            let plan = UndoablePlan(
                title: "test", target: Array(target.utf8), overwrites: true, tops: [Array(site.utf8)])
            let tree = try await helper.begin(plan)
            for step in Self.changes + [Self.file("busy/added")] { try await step(tree) }
            await tree.close()
            try folder("/busy").setModified(seconds: SystemTime().now.seconds + 60, nanoseconds: 0)
            #expect(try await helper.undo(tree.id).problems == 0)
            let areBack = try names.map { try folder($0).status() }.map {
                ($0.modifiedSeconds, $0.modifiedNanoseconds) == (500, 7)
            }
            #expect(areBack == [true, true, true, false])
        }
    }

    @Test func announcedEntriesCostNoSync() async throws {
        try await withTemporaryFolder { target in
            let disk = try SimulatedDisk()
            try Self.fill("\(target)/site")
            let plan = UndoablePlan(title: "test", target: Array(target.utf8), overwrites: true, tops: [])
            let tree = try await Self.helper(on: disk.folder).begin(plan)
            try await Self.announcement(tree)
            // The first file that is set aside saves the record.
            try await Self.file("changed")(tree)
            let syncs = disk.counts[.sync]
            for step in Self.changes.prefix(1) + Self.changes[2...5] { try await step(tree) }
            #expect(disk.counts[.sync] == syncs)
            await tree.close()
        }
    }
}
