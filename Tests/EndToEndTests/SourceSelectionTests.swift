import Foundation
import Glibc
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

/// Nothing is left out of a backup but what the user excluded.
@Suite struct SourceSelectionTests {
    @Test(.timeLimit(.minutes(10))) func aSetSavesAllThatItDoesNotExclude() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet in
            let (folder, home) = (fleet.folder, fleet.folder.path + "/home")
            let tag = "Signature: 8a477f597d28d172789f06886806bc55"
            let saved = [
                "photos/a": "1", "target/CACHEDIR.TAG": tag, "target/results/b": "2", "build/deep/keep": "3",
                ".quloud-restore-notes/c": "4", "empty": "",
            ]
            for (path, text) in saved.merging(
                ["photos/tmp/x": "", "target/x": "", "build/deep/x": ""], uniquingKeysWith: +)
            {
                try FileManager.default.createDirectory(
                    atPath: ("\(home)/\(path)" as NSString).deletingLastPathComponent, withIntermediateDirectories: true
                )
                try folder.write("home/\(path)", text)
            }
            // The first MiB ends after "/photos".
            let start = "\u{FEFF}/build\r\n#"
            let filling = String(repeating: "-", count: (1 << 20) - start.utf8.count - "\r\n/photos".utf8.count)
            try folder.write("excludes", start + filling + "\r\n/photos/tmp\r\n")
            try folder.write(
                "owner/node.toml",
                folder.read("owner/node.toml") + """

                    [[backup]]
                    name = "home"
                    paths = ["\(home)", "\(home)/target/results", "\(home)/build/deep/keep"]
                    exclude_caches = true
                    exclude_file = "\(folder.path)/excludes"

                    """)
            await fleet.owner.stop()
            try await fleet.owner.start()

            let backup = try await fleet.owner.run("backup", "home")
            #expect(backup.exit == .code(0), "\(backup)")
            #expect(try await fleet.restoredFiles(below: "home") == saved)

            // The empty file, too, is known to be unchanged.
            let estimate = try await fleet.owner.run("backup", "home", "--dry-run", "--json").object(
                EstimateReport.self)
            #expect(estimate.files == saved.count && estimate.changedFiles == 0)
        }
    }
}
