import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudDatabases

@Suite struct DatabaseNameTests {
    private func version(_ path: String, set: String = "") throws -> DatabaseVersion {
        var snapshot = Sample.snapshot(1, at: 1)
        snapshot.notes.set = set
        if path.hasPrefix(Snapshot.uploadsFolder) { snapshot.notes.tags = [Snapshot.uploadTag] }
        let base = snapshot.base
        let inside = try #require(TreePath(Array(path.utf8.dropFirst())))
        return DatabaseVersion(
            snapshot: Snapshot(
                id: snapshot.id, number: 1, createdAt: snapshot.createdAt, label: "", host: "", base: [],
                roots: [inside], manifest: snapshot.manifest, files: 1, directories: 0, bytes: Int64(base.count),
                problems: 0, notes: snapshot.notes),
            saved: SavedDatabase(path: inside, size: 1, digest: SHA256.hash([1])))
    }

    private func choose(_ typed: String) throws -> [String] {
        let all = try [
            version("/srv/cloud/state.db", set: "cloud"), version("/srv/cloud/state.db"), version("/srv/mail/state.db"),
            version("/srv/mail/index.db", set: "mail"), version("/srv/mail/state.db", set: "mail"),
        ]
        let name = DatabaseName(RawText(typed), from: "/srv/cloud")
        return try name.choice(of: all.filter(name.fits)).map { String(decoding: $0.path, as: UTF8.self) }
    }

    @Test(arguments: [
        ("/srv/mail/index.db", "/srv/mail/index.db", 1), ("index.db", "/srv/mail/index.db", 1),
        ("mail/state.db", "/srv/mail/state.db", 2), ("state.db", "/srv/cloud/state.db", 2),
        ("../mail/state.db", "/srv/mail/state.db", 2), ("cloud", "/srv/cloud/state.db", 1),
    ])
    func aPathItsEndOrASet(typed: String, path: String, versions: Int) throws {
        #expect(try choose(typed) == Array(repeating: path, count: versions))
    }

    @Test(
        arguments: [
            ("/home", "till.db", nil), ("/home", "shop", nil), ("/home", "alone.db", "/quloud-databases/alone.db"),
            ("/srv", "till.db", "/srv/till.db"), ("/home", "top.db", nil),
            ("/quloud-databases/", "till.db", "/quloud-databases/till.db"),
            ("/quloud-databases/", "shop", "/quloud-databases/shop"), ("/quloud-databases/", "top.db", "/top.db"),
        ] as [(String, String, String?)])
    func aNamesakeIsChosenOnlyByItsFolder(folder: String, typed: String, path: String?) throws {
        let uploads = try ["till.db", "shop", "alone.db"].map { try version(Snapshot.uploadsFolder + $0) }
        let local = try [version("/srv/till.db", set: "shop"), version("/top.db"), version("/srv/top.db")]
        let name = DatabaseName(RawText(typed), from: RawText(folder))
        let chosen = try? name.choice(of: (uploads + local).filter(name.fits))
        #expect(chosen?.map { String(decoding: $0.path, as: UTF8.self) } == path.map { [$0] })
    }

    @Test func aMissingNameMayBeThatOfADump() {
        let failure = #expect(throws: Failure.self) { try choose("immich") }
        #expect(failure?.message == "no snapshot contains an SQLite database named immich")
        #expect(failure?.hint?.contains("Restore a dump") == true)
    }

    @Test func dumpsThatAreNotRestoredAreNamed() throws {
        let path = "/srv/quloud-dumps/postgresql-local/immich.sql"
        let snapshots = try [version(path, set: "photos"), version("/srv/quloud-dumps.old/a.sql", set: "other")]
            .map(\.snapshot)
        let notes = ServerDump.newest(in: snapshots).map(\.unrestored)
        #expect(notes.map(\.subject) == [path])
        #expect(notes.first?.isWarning == true)
        #expect(notes.first?.text.contains("`quloud dump \(snapshots[0].id.short) \(path)`") == true)
    }

    @Test(arguments: ["mail", "ate.db", "none"]) func whatIsNotClearIsSaid(typed: String) {
        let failure = #expect(throws: Failure.self) { try choose(typed) }
        #expect(failure?.kind == (typed == "mail" ? .usage : .notFound))
    }
}
