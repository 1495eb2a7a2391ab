import QuloudConfiguration
import QuloudDaemon
import QuloudSystem
import Testing

@testable import quloud

@Suite struct ManualTests {
    /// groff knows what a page means, and says what it does not understand.
    @Test func manualPagesAreRoffWithoutAComplaint() async throws {
        for page in ManualPage.all {
            #expect(!page.text.contains("\n\n"), "\(page.file) has an empty line")
            #expect(page.text.contains("\n.SH \"NAME\"\n"))
            for line in page.text.split(separator: "\n") where line.hasPrefix(".") {
                let request = line.dropFirst().prefix { $0 != " " }
                #expect(
                    ["TH", "SH", "PP", "TP", "nf", "fi", "RS", "RE", "nh", "ad"].contains(request),
                    "\(page.file): \(line)")
            }
        }
    }

    @Test func everyOptionHasItsPlaceInManualAndCompletions() throws {
        let pages = Dictionary(uniqueKeysWithValues: ManualPage.all.map { ($0.file, $0.text) })
        for definition in CommandDefinition.all {
            let page = try #require(pages["quloud-\(definition.name).1"])
            for option in definition.options {
                #expect(
                    page.contains(".TP\n\\fB\(Roff.escaped("--" + option.name))"), "\(definition.name) --\(option.name)"
                )
                #expect(
                    !definition.page.summary(of: option).isEmpty, "\(definition.name) --\(option.name) has no words")
            }
        }
        let configuration = try #require(pages["quloud-config.5"])
        for key in ConfigurationKey.all { #expect(configuration.contains("\\fB\(key.shown.name) = ")) }
    }

    @Test func helpIsTakenApartWhole() throws {
        let page = try #require(CommandDefinition.named("node")).page
        #expect(page.actions == ["drain", "retire"])
        #expect(page.sections.map(\.title) == ["", "Options", "Examples"])
        #expect(page.summary(of: Option("by", value: "DURATION")) == "drain: how long members have to move their data")
    }

    /// The shell itself is asked what it would offer.
    @Test func bashCompletes() async throws {
        func offered(_ words: [String]) async throws -> Set<String> {
            let script = """
                \(Completions.script(for: .bash))
                compopt() { :; }
                COMP_WORDS=(\(words.map { "'\($0)'" }.joined(separator: " "))) COMP_CWORD=\(words.count - 1)
                _quloud; printf '%s\\n' "${COMPREPLY[@]}"
                """
            let (exit, output) = try await CapturedRun.run("/bin/bash", ["-c", script])
            #expect(exit == .code(0), "\(output)")
            return Set(output.split(separator: "\n").map(String.init))
        }
        #expect(
            try await offered(["quloud", "re"]) == [
                "recover", "restore", "restores", "rewrite", "requests", "releases", "resume", "reload", "repair",
            ])
        #expect(try await offered(["quloud", "node", "dr"]) == ["drain"])
        #expect(try await offered(["quloud", "--config", "/x", "backup", "--exc"]) == ["--exclude", "--exclude-file"])
        #expect(try await offered(["quloud", "sets", "e"]) == ["edit"])
        #expect(try await offered(["quloud", "config", "un"]) == ["unset"])
        #expect(try await offered(["quloud", "restore", "latest", "--target", "/et"]) == ["/etc"])
        #expect(try await offered(["quloud", "restore", "latest", "/et"]) == ["/etc"])
        #expect(try await offered(["quloud", "restore", "latest", "--to", "/et"]) == ["/etc"])
        #expect(try await offered(["quloud", "help", "compl"]) == ["completions"])
    }
}
