import Glibc
import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct FilesReturnTests {
    private let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)
    private let id = String(repeating: "ab", count: 32)

    /// Every kind of file, each at a path in `folder` that does not exist.
    private func settings(in folder: String, choosing: Bool) -> String {
        """
        [owner]
        save_bucket_keys = \(choosing)
        save_database_passwords = \(choosing)
        [[backup]]
        name = "shop"
        paths = ["/srv"]
        exclude_file = "\(folder)/excludes"
        dumps = ["postgresql://shop@db.example/shop"]
        [[notify]]
        name = "phone"
        ntfy = "\(folder)/url"
        secret_file = "\(folder)/token"
        [[store]]
        name = "cloud"
        id = "\(id)"
        place = "s3://backups/nas"
        endpoint = "https://s3.example"
        credentials_file = "\(folder)/key"

        """
    }

    private func bringBack(
        in folder: String, choosing: Bool, _ found: ([NamedFile]) -> FoundFiles
    ) throws -> (report: ReturnedFiles, files: [NamedFile]) {
        let (file, directory) = (folder + "/node.toml", DataDirectory(path: folder + "/data"))
        try directory.create()
        try AtomicFile.write(Array(settings(in: folder, choosing: choosing).utf8), to: Array(file.utf8))
        func named() throws -> [NamedFile] {
            var configuration = try ConfigurationEdit(file).before(paths)
            configuration.node.dataDirectory = directory.path
            return configuration.namedFiles
        }
        let back = FilesReturn(found: found(try named()), file: file, paths: paths, directory: directory)
        return (try back.run().files, try named())
    }

    private func saving(_ files: [NamedFile]) -> FoundFiles {
        let contents = files.filter(\.isSaved).map { ($0.name, SavedFiles.Content.bytes(Array($0.purpose.utf8))) }
        return FoundFiles(saved: SavedFiles(Dictionary(uniqueKeysWithValues: contents)))
    }

    @Test func filesGoIntoTheDataDirectoryAndNeverToASavedPath() async throws {
        try await withTemporaryFolder { (folder: String) async throws -> Void in
            let (report, files) = try bringBack(in: folder, choosing: true, saving)
            #expect(report.restored.count == 5 && report.lacking.isEmpty)
            for file in files {
                #expect(file.path.hasPrefix(folder + "/data/") && !file.path.contains(".."))
                #expect(try BoundedFile.readSecret(file.path) == Array(file.purpose.utf8))
            }
            let beside = try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names()
            #expect(beside.map { String(decoding: $0, as: UTF8.self) }.sorted() == ["data", "node.toml"])
        }
    }

    @Test func keysAndPasswordsAreLeftOutUnlessChosen() async throws {
        try await withTemporaryFolder { (folder: String) async throws -> Void in
            let (report, _) = try bringBack(in: folder, choosing: false, saving)
            #expect(report.restored.count == 3)
            let hints = [
                "run `quloud stores edit cloud --credentials FILE`",
                "if it has one, run `quloud sets password postgresql://shop@db.example/shop`",
            ]
            #expect(report.lacking.map(\.hint) == hints)
        }
    }

    @Test func aFileThatIsThereStaysAndALostChunkIsNamed() async throws {
        try await withTemporaryFolder { (folder: String) async throws -> Void in
            try AtomicFile.write([1], to: Array((folder + "/excludes").utf8))
            let (report, files) = try bringBack(in: folder, choosing: true) { _ in FoundFiles(problem: "no holder") }
            #expect(report.restored.isEmpty && report.lacking.count == 4)
            #expect(report.lacking.allSatisfy { $0.reason.contains("no holder") })
            #expect(files.contains { $0.path == folder + "/excludes" })
        }
    }

    @Test func savedSettingsLoseOnlyWhatThisVersionDoesNotKnow() throws {
        let stored = """
            owner.quorum = 2
            owner.from_the_future = true
            future.key = 1
            owner.chunking = "quantum"

            [[backup]]
            name = "papers"
            paths = ["/papers"]
            teleport = ["usb"]

            [[wormhole]]
            name = "not a set"

            [[notify]]
            pigeon = "roof"

            [[notify]]
            mail = "ada@example.org"

            """
        let saved = try PortableSettings(stored: Array(stored.utf8), paths: paths)
        #expect(saved.values.map(\.key.path) == ["owner.quorum"])
        #expect(saved.backups.map(\.name) == ["papers"])
        #expect(saved.notifies.map(\.mail) == ["ada@example.org"])
        for word in ["from_the_future", "future", "wormhole", "chunking", "teleport", "pigeon"] {
            #expect(saved.skipped.contains { $0.contains(word) }, "\(word): \(saved.skipped)")
        }
        #expect(throws: ConfigurationError.self) { try PortableSettings(stored: Array("a = = 1".utf8), paths: paths) }
    }
}
