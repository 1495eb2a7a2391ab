import Foundation
import QuloudCore
import QuloudServices
import QuloudSystem
import QuloudTestKit

/// A node that has only disks, and the set `papers`.
struct DiskSite {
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
}

extension Node {
    func gaps(_ kind: RecoveryGap.Kind) async throws -> [String] {
        try await status().machine.recoveryGaps?.filter { $0.kind == kind }.compactMap(\.name) ?? []
    }
}
