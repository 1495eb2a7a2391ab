import Glibc
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct ConfigurationTemplateTests {
    private static let example = Checkout.path("node.example.toml")

    /// The template with the "#" before every key removed.
    private func uncommented(_ text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            let isKey = line.hasPrefix("#") && !line.hasPrefix("# ") && (line.contains(" = ") || line.hasPrefix("#[["))
            return isKey ? String(line.dropFirst()) : String(line)
        }.joined(separator: "\n")
    }

    @Test func theExampleIsTheTemplateWithAllDefaults() throws {
        let template = ConfigurationTemplate.render()
        // After a change of the table: QULOUD_WRITE_EXAMPLE=1 swift test --filter ConfigurationTemplateTests
        if getenv("QULOUD_WRITE_EXAMPLE") != nil { try write(template, to: Self.example) }
        let example = try BoundedFile.read(Self.example, sizeMax: 1 << 20)
        #expect(String(decoding: example, as: UTF8.self) == template)
    }

    @Test func theExampleHasExactlyTheKeysOfTheTableWithTheirDefaults() throws {
        let text = String(decoding: try BoundedFile.read(Self.example, sizeMax: 1 << 20), as: UTF8.self)
        let entries = try TOMLDocument.entries(of: Array(uncommented(text).utf8)).filter {
            entry in entry.value != .table && !ConfigurationList.all.contains { $0.section == entry.path }
        }
        let ofLists = ConfigurationList.all.flatMap { list in list.keys.map { "\(list.section)[0].\($0.shown.name)" } }
        #expect(entries.map(\.path) == ConfigurationKey.all.map(\.shown.path) + ofLists)
        let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)
        let file = ConfigurationFile(name: "node.example.toml", directory: "/", bytes: Array(uncommented(text).utf8))
        var configuration = try Configuration.resolve(file: file, paths: paths)
        #expect(configuration.backups.map(\.name) == ["documents"])
        #expect(configuration.notifies.map(\.mail) == ["ada@example.org"])
        #expect(configuration.stores.map(\.name) == ["usb"])
        (configuration.backups, configuration.notifies, configuration.stores) = ([], [], [])
        #expect(try configuration == Configuration.resolve(paths: paths))
    }

    @Test func theCommentedTemplateChangesNothing() throws {
        let paths = ConfigurationPaths(home: "/root", workingDirectory: "/", isOfMachine: true)
        let bytes = Array(ConfigurationTemplate.render().utf8)
        let file = ConfigurationFile(name: "node.toml", directory: "/", bytes: bytes)
        #expect(try Configuration.resolve(file: file, paths: paths) == Configuration.resolve(paths: paths))
    }

    @Test func givenValuesStandInTheTemplateUncommented() throws {
        let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/srv", isOfMachine: false)
        let overrides = [
            ConfigurationOverride(key: "node.data_dir", value: "a\"b", flag: "--data-dir"),
            ConfigurationOverride(key: "owner.quorum", value: "2", flag: "--quorum"),
            ConfigurationOverride(key: "fabric.broker", value: "nats://a:1,nats://b:2", flag: "--broker"),
        ]
        let text = try ConfigurationTemplate.render(overriding: overrides, paths: paths)
        let file = ConfigurationFile(name: "node.toml", directory: "/elsewhere", bytes: Array(text.utf8))
        let configuration = try Configuration.resolve(file: file, paths: paths)
        #expect(configuration.node.dataDirectory == "/srv/a\"b")
        #expect(try configuration == Configuration.resolve(overrides: overrides, paths: paths))
    }

    @Test func theFileOfANewNodeIsShortAndChangesNothing() throws {
        let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)
        let text = try ConfigurationTemplate.render(overriding: [], paths: paths)
        #expect(text.split(separator: "\n", omittingEmptySubsequences: false).count <= 30)
        #expect(text.contains("\n#capacity = "))
        #expect(text.contains("\n#replicas = 3\n"))
        for variant in [text, uncommented(text)] {
            let file = ConfigurationFile(name: "node.toml", directory: "/", bytes: Array(variant.utf8))
            #expect(try Configuration.resolve(file: file, paths: paths) == Configuration.resolve(paths: paths))
        }
    }

    @Test func everySectionIsDescribedAndUsed() {
        let used = Set(ConfigurationKey.all.map(\.section))
        #expect(used == Set(ConfigurationKey.sections.map(\.name)))
        for key in ConfigurationKey.all + ConfigurationList.all.flatMap(\.keys) {
            #expect(key.documentation.hasSuffix("."), "\(key.title)")
        }
    }

    @Test func noTwoVariablesHaveOneName() {
        let names = ConfigurationKey.all.flatMap(\.spellings).map(\.environmentName)
        #expect(Set(names).count == names.count)
    }

    /// With a value other than the default, so that a key that reads or writes nothing cannot pass.
    @Test func everyKeyReadsWhatItWrites() throws {
        for key in ConfigurationKey.all + ConfigurationList.all.flatMap(\.keys) {
            let value = try #require(otherValue(of: key), "no sample fits \(key.title)")
            let entry = try #require(try TOMLDocument.entries(of: Array("key = \(key.text(value))\n".utf8)).first)
            var configuration = Configuration()
            key.write(&configuration, try key.value(of: entry.value))
            #expect(key.read(configuration) == value, "\(key.title)")
        }
    }

    private func otherValue(of key: ConfigurationKey) -> ConfigurationValue? {
        let texts = [
            "sample", "127.0.0.1:4321", "https://example.org/x", "ada@example.org", "daily 02:30", "2 of 3", "14d",
            "08:00-18:00", "/srv/x", "loss", "http://127.0.0.1:11434", "s3://backups/quloud", "23:30",
            "postgresql://a@/b", "smtp://mail.example",
            String(repeating: "ab", count: 32),
            "quloud://hub.example:4222/" + String(repeating: "ab", count: 32),
        ]
        let candidates: [ConfigurationValue] =
            switch key.kind {
            case .text(let check): texts.filter { check($0) == nil }.map { .text($0) }
            case .list(let check): texts.filter { check($0) == nil }.map { .list([$0]) }
            case .flag: [.flag(true), .flag(false)]
            case .number(let range), .bytes(let range): [.number(range.upperBound), .number(range.lowerBound)]
            case .duration(let range): [.duration(range.upperBound), .duration(range.lowerBound)]
            case .path: [.text("/srv/a \"b\"")]
            case .paths: [.list(["/srv/a", "/srv/b"])]
            case .choice(let names): names.map { .text($0) }
            case .rates: [.list(["08:00-18:00 2 Mbit/s", "20 Mbit/s"])]
            case .broker: [.list(["nats://a:1", "nats://b:2"])]
            }
        return candidates.first { $0 != key.defaultValue }
    }

    private func write(_ text: String, to path: String) throws {
        let descriptor = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0o644)
        try #require(descriptor >= 0)
        defer { close(descriptor) }
        let bytes = Array(text.utf8)
        try #require(Glibc.write(descriptor, bytes, bytes.count) == bytes.count)
    }
}
