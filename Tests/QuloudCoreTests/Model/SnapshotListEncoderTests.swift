import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@Suite struct SnapshotListEncoderTests {
    private func object(_ number: UInt64, label: String = "") -> Snapshot {
        let sample = Sample.snapshot(number, at: 1)
        return Snapshot(
            id: sample.id, number: number, createdAt: sample.createdAt, label: label, host: "nas",
            base: Array("\(Snapshot.objectsFolder)notes".utf8), roots: [.base], manifest: sample.manifest, files: 1,
            directories: 0, bytes: 10, problems: 0, notes: SnapshotNotes(tags: [Snapshot.objectTag]))
    }

    private func list(_ snapshots: [Snapshot]) -> SnapshotList {
        SnapshotList(snapshots: snapshots, history: [HeadMark(sequence: 1, hash: Bytes32())], ring: [7])
    }

    @Test func anyListMayFollowAnyOther() throws {
        let (one, two, three) = (object(1), object(2), object(3))
        try #require(one.isOfObject)
        let lists = [
            [], [one], [one, two], [one, two, three], [one, three], [object(1, label: "edited"), two, three],
            [one, two, Sample.snapshot(3, at: 1)], [one, two, three, object(4)],
        ].map(list)
        let encoder = SnapshotListEncoder()
        for first in lists {
            for next in lists.flatMap({ [first, $0] }) + lists { #expect(try encoder.encode(next) == next.encoded) }
        }
    }

    @Test func aNewRecordIsReadBack() throws {
        for unreadable in [object(2), object(3, label: String(repeating: "x", count: 256))] {
            let encoder = SnapshotListEncoder()
            _ = try encoder.encode(list([object(1), object(2)]))
            #expect(throws: Failure.self) { try encoder.encode(list([object(1), object(2), unreadable])) }
        }
    }
}
