import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudCore

extension SystemTests {
    @Suite struct SearchTests {
        /// Long names make a manifest of several parts, of which the snapshots share some.
        @Test(.longForm) func versionsAreMergedAcrossPartsAndComeInOrder() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                let folder = "/home" + String(repeating: "/" + String(repeating: "x", count: 250), count: 12)
                let names = (1000..<1600).map { "\($0)" }
                for name in names { owner.tree.write("\(folder)/\(name)", [1]) }
                var snapshots = [try await owner.backup().snapshot]
                owner.tree.write("\(folder)/1300", [2, 3])
                snapshots.append(try await owner.backup().snapshot)
                owner.tree.remove("\(folder)/1599")
                snapshots.append(try await owner.backup().snapshot)
                try #require(try await ManifestReader(owner.context).root(of: snapshots[0]).parts.count > 1)

                var found: [String] = []
                try await ManifestSearch(owner.context).run(
                    snapshots, where: { _ in true }, isWanted: { $0.kind == .file }
                ) { version in
                    let name = String(decoding: version.entry.path.bytes.suffix(4), as: UTF8.self)
                    found.append("\(name) \(version.first) \(version.last) \(version.count)")
                }
                let special = ["1300": ["1300 0 0 1", "1300 1 2 2"], "1599": ["1599 0 1 2"]]
                #expect(found == names.flatMap { special[$0] ?? ["\($0) 0 2 3"] })
            }
        }
    }
}
