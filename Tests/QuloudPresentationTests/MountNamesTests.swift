import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct MountNamesTests {
    private func snapshot(_ id: String) -> SnapshotReport {
        SnapshotReport(
            id: id, createdAt: Samples.now, label: "", host: "", roots: [], files: 0, directories: 0, bytes: 0,
            problems: 0)
    }

    private func ids(_ names: MountNames) -> [String: String] {
        names.folders[MountNames.others]?.snapshots.mapValues(\.id) ?? [:]
    }

    @Test func aNameIsNeverGivenToAnotherSnapshot() {
        let all = ["aaaaaaaa01", "bbbbbbbb01", "bbbbbbbb02"].map(snapshot)
        var names = MountNames()
        names.show(all)
        let first = ids(names)
        #expect(first.count == 3)
        for shown in [Array(all[1...]), [all[2]], [], all] {
            names.show(shown)
            #expect(ids(names) == first.filter { name in shown.contains { $0.id == name.value } })
            #expect(first[names.folders[MountNames.others]?.newest ?? ""] == shown.last?.id)
        }
    }
}
