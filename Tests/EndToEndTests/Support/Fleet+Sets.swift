import Foundation
import QuloudServices

extension Fleet {
    /// Appends to the owner's configuration, and restarts it.
    func configure(_ text: String) async throws {
        let before = try String(contentsOfFile: owner.configuration, encoding: .utf8)
        try (before + "\n" + text + "\n").write(toFile: owner.configuration, atomically: true, encoding: .utf8)
        await owner.stop()
        try await owner.start()
    }

    func snapshots() async throws -> [SnapshotReport] {
        try await owner.run("snapshots", "--json").lines(SnapshotReport.self)
    }

    /// The node saves new settings in the background, and status warns until a holder confirms that catalog head.
    func awaitFindings(_ expected: [Finding.Name]) async throws {
        try await eventually("status finds only \(expected)", within: .seconds(10)) { try await findings() == expected }
    }

    /// The findings that keep the owner's status from being green.
    func findings() async throws -> [Finding.Name] {
        try await owner.run("status", "--json").object(StatusReport.self).findings
            .filter { $0.severity >= .attention }.compactMap(\.name)
    }
}
