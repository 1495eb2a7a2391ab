import QuloudCore
import QuloudSQLite
import QuloudSearch
import QuloudStores
import QuloudTestKit
import Testing

@Suite struct TextIndexMigrationTests {
    @Test func aReleasedIndexStaysSearchable() async throws {
        try await withTemporaryFolder { folder in
            let (path, today) = (folder + "/texts.sqlite", Schema.texts)
            let released = try Database.open(
                at: path, schema: Schema(name: today.name, applicationID: today.applicationID, steps: [today.steps[0]]))
            try released.run("INSERT INTO files VALUES ('/lease.txt', 'stamp')")
            try released.run("INSERT INTO parts VALUES (5, '/lease.txt')")
            try released.run("INSERT INTO passages (rowid, text) VALUES (5, 'The lease ends in March.')")
            try released.close()

            try await SQLiteTextIndex.open(at: path).closing { index in
                let found = try await index.search("ending leases", limit: 5)
                #expect(found == [Passage(path: "/lease.txt", text: "The lease ends in March.")])
                #expect(try await index.stamps() == ["/lease.txt": ""], "the next run reads it again")
            }
        }
    }
}
