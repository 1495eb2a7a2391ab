import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct RetiredKeyTests {
    @Test func aRetiredKeyOrVariableIsAWarning() throws {
        let text = "[node]\nregion = \"Alps\"\n[owner]\nturbo = true\nquorum = 2\n"
        let configuration = try Configuration.resolve(
            file: ConfigurationFile(name: "node.toml", directory: "/", bytes: Array(text.utf8)),
            environment: ["QULOUD_OWNER_TURBO": "true"],
            paths: ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false),
            retired: [RetiredKey(path: "owner.turbo", advice: "remove it")])
        #expect(configuration.node.region == "Alps" && configuration.owner.quorum == 2)
        #expect(
            configuration.warnings.map(\.description)
                == ["node.toml:4", "QULOUD_OWNER_TURBO"].map {
                    $0 + ": owner.turbo no longer has an effect: remove it"
                })
    }
}
