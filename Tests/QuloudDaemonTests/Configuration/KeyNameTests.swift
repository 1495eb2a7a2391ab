import FoundationEssentials
import QuloudTestKit
import Testing

@testable import QuloudConfiguration

/// A key that has two names is one key.
@Suite struct KeyNameTests {
    private let paths = ConfigurationTests.paths

    private func resolve(_ text: String, _ environment: [String: String] = [:]) throws -> Configuration {
        let file = ConfigurationFile(name: "node.toml", directory: "/", bytes: Array(text.utf8))
        return try Configuration.resolve(file: file, environment: environment, paths: paths)
    }

    @Test(arguments: [
        ("owner.quorum", "owner.replicas", "2"), ("holder.grant", "holder.quota", "5 GiB"),
        ("strangers.grant", "strangers.quota", "5 GiB"), ("owner.guard", "owner.deletion_lock", "9d"),
        ("fabric.patience", "fabric.timeout", "1h"), ("heal.automatic", "repair.automatic", "false"),
    ])
    func bothNamesSetTheSameValue(released: String, shown: String, value: String) throws {
        let expected = try resolve("\(released) = '\(value)'")
        #expect(try expected != resolve(""))
        #expect(try resolve("\(shown) = '\(value)'") == expected)
        for name in [released, shown] {
            let variable = "QULOUD_" + name.uppercased().replacing(".", with: "_")
            #expect(try resolve("", [variable: value]) == expected)
            #expect(try ConfigurationKey.find(name, among: ConfigurationKey.all).path == released)
        }
    }

    @Test func eachSetChoosesItsName() throws {
        let set = "[[backup]]\npaths = ['/a']\n"
        let configuration = try resolve("\(set)name = 'a'\nquorum = 4\n\(set)name = 'b'\nreplicas = 5\n")
        #expect(configuration.backups.map(\.quorum) == [4, 5])
    }

    @Test(arguments: ["[owner]", "[[backup]]\nname = 'a'\npaths = ['/a']"])
    func bothNamesAtOnceAreRefused(section: String) {
        let error = #expect(throws: ConfigurationError.self) { try resolve("\(section)\nquorum = 2\nreplicas = 3\n") }
        #expect(error?.problems.map { $0.message.contains("replicas: is the same key as") } == [true])
    }

    @Test func bothVariablesAtOnceAreRefused() {
        #expect(throws: ConfigurationError.self) {
            try resolve("", ["QULOUD_OWNER_QUORUM": "2", "QULOUD_OWNER_REPLICAS": "3"])
        }
    }

    @Test(arguments: [
        ("[owner]\nquorum = 3\n", "[owner]\nquorum = 2\n"), ("[owner]\n#quorum = 3\n", "[owner]\nquorum = 2\n"),
        ("[owner]\nreplicas = 3\n", "[owner]\nreplicas = 2\n"), ("[owner]\n", "[owner]\nreplicas = 2\n"),
        ("[owner]\nquorum = 3\nreplicas = 4\n", "[owner]\nreplicas = 2\n"),
    ])
    func anEditKeepsTheNameThatTheFileHas(before: String, after: String) async throws {
        try await withTemporaryFolder { folder in
            let file = folder + "/node.toml"
            try Data(before.utf8).write(to: URL(filePath: file))
            var edit = try ConfigurationEdit(file)
            try edit.set(try ConfigurationKey.find("replicas", among: ConfigurationKey.all), to: "2")
            try edit.save(paths)
            let saved = try String(contentsOfFile: file, encoding: .utf8)
            #expect(saved == after)
        }
    }

    @Test func storedSettingsKeepTheReleasedNames() throws {
        let configuration = try resolve("owner.replicas = 2\n[[backup]]\nname = 'a'\npaths = ['/a']\nreplicas = 4\n")
        let stored = String(decoding: PortableSettings(configuration).stored, as: UTF8.self)
        #expect(stored.contains("owner.quorum = 2\n") && stored.contains("\nquorum = 4\n"))
    }
}
