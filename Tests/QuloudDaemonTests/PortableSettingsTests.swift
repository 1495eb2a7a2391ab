import QuloudCore
import QuloudServices
import Testing

@testable import QuloudDaemon

@Suite struct PortableSettingsTests {
    private let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)

    private func configuration(_ text: String) throws -> Configuration {
        try Configuration.resolve(
            file: ConfigurationFile(name: "f", directory: "/", bytes: Array(text.utf8)), paths: paths)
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
