import QuloudCore
import QuloudFiles
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct PortableSettingsTests {
    private let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)

    private func configuration(_ text: String) throws -> Configuration {
        try Configuration.resolve(
            file: ConfigurationFile(name: "f", directory: "/", bytes: Array(text.utf8)), paths: paths)
    }

    @Test func aMachineThatBecomesTheHostLaterGetsItsName() async throws {
        try await withTemporaryFolder { (folder: String) async throws -> Void in
            let (file, local) = (folder + "/node.toml", "[broker]\nlisten = \"0.0.0.0:4222\"\n")
            try AtomicFile.write(Array(local.utf8), to: Array(file.utf8), permissions: 0o600, replacing: true)
            var current = try configuration(local)
            current.node.dataDirectory = folder
            let stored = PortableSettings(try configuration("broker.public_host = \"hub.example\"")).stored
            let back = SettingsReturn(
                configuration: current, given: [], file: file, paths: paths, isBrokerHost: true, becomesHost: true)
            let (report, _) = try back.run(stored, merges: false)
            #expect(report?.keys.count == 1)
            #expect(report?.copy == nil)
            let written = try ConfigurationEdit(file).before(paths)
            #expect(written.broker.publicHost == "hub.example")
        }
    }

    @Test(arguments: ["6m", "90m", "30d"]) func theyMeanTheSameWhenTheyAreReadBack(within: String) throws {
        let portable = """
            owner.quorum = 2
            owner.excludes = ["*.o", "say \\"hi\\""]
            holder.capacity = "1.5 TB"
            limits.up = { "08:00-18:00" = "2 Mbit/s" }
            [[backup]]
            name = "papers"
            paths = ["~/Papers"]
            pieces = "2 of 4"
            keep = { daily = 7, within = "\(within)" }
            [[notify]]
            mail = "ada@example.org"
            """
        let local = "node.data_dir = \"/srv/q\"\nbroker.listen = \"0.0.0.0:4222\"\nholder.blob_dir = \"/mnt/b\"\n"
        let stored = PortableSettings(try configuration(local + portable)).stored
        #expect(try configuration(String(decoding: stored, as: UTF8.self)).settings == configuration(portable).settings)
    }
}
