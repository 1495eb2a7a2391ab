import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudSQLite
import QuloudStores
import QuloudTestKit
import Testing

/// What a release has written is never edited: a change needs a new format, a migration and a new file.
@Suite struct ReleasedFormatTests {
    private static let tests = Checkout.path("Tests")

    /// Lines of `sha256sum`, by name.
    private func pins() throws -> [String: String] {
        let text = try String(contentsOfFile: Self.tests + "/Compatibility/released.sha256", encoding: .utf8)
        let lines = text.split(separator: "\n").filter { !$0.hasPrefix("#") }.map { $0.split(separator: " ") }
        return Dictionary(uniqueKeysWithValues: lines.map { (String($0[1]), String($0[0])) })
    }

    @Test func schemasVectorsFixturesAndInterfaceRecordsAreAsReleased() throws {
        var found: [String: String] = [:]
        for (name, schema) in [
            ("catalog", Schema.ownerCatalog), ("index", .chunkIndex), ("logs", .logSpool), ("texts", .texts),
        ] {
            for step in schema.steps { found["schema/\(name)/\(step.format)"] = SHA256.hash(Array(step.sql.utf8)).hex }
        }
        for folder in [
            "QuloudCoreTests/Vectors", "Compatibility/fixtures", "Compatibility/surfaces", "Migration/fixtures",
            "QuloudRoomsTests/Vectors",
        ] {
            for name in try FileManager.default.contentsOfDirectory(atPath: "\(Self.tests)/\(folder)")
            where name != "README.md" {
                let bytes = try #require(FileManager.default.contents(atPath: "\(Self.tests)/\(folder)/\(name)"))
                found["\(folder)/\(name)"] = SHA256.hash(Array(bytes)).hex
            }
        }
        let pins = try pins()
        let edited = pins.keys.filter { found[$0] != pins[$0] }.sorted()
        let unpinned = found.filter { pins[$0.key] == nil }.map { "\($0.value)  \($0.key)" }.sorted()
        #expect(edited == [], "these were edited or removed")
        #expect(unpinned == [], "add these to released.sha256")
    }

    @Test func aLaterVersionIsRefusedByName() async throws {
        try await withTemporaryFolder { folder in
            let (path, today) = (folder + "/catalog.sqlite", Schema.ownerCatalog)
            let later = Schema(
                name: today.name, applicationID: today.applicationID,
                steps: today.steps + [.init(format: 7, "CREATE TABLE later (x INTEGER) STRICT;")])
            let database = try Database.open(at: path, schema: later)
            try database.run("UPDATE written_by SET version = '0.9.1'")
            try database.close()
            let error = #expect(throws: DatabaseError.self) { try Database.open(at: path, schema: today) }
            #expect(error?.kind == .newerFormat && error?.description.contains("quloud 0.9.1 wrote") == true)
        }
    }

    @Test func theFirstReleasesNumberIsNeverMigrated() async throws {
        try await withTemporaryFolder { folder in
            let (path, today) = (folder + "/catalog.sqlite", Schema.ownerCatalog)
            let first = Schema(
                name: today.name, applicationID: today.applicationID, steps: [.init(format: 2, "CREATE TABLE a (x);")])
            try Database.open(at: path, schema: first).close()
            let error = #expect(throws: DatabaseError.self) { try Database.open(at: path, schema: today) }
            #expect(error?.description.contains("from Quloud 0.1") == true)
        }
    }
}
