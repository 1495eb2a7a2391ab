import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct NotifyConfigurationTests {
    private func read(_ text: String) throws -> Configuration {
        let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: false)
        return try Configuration.resolve(
            file: ConfigurationFile(name: "node.toml", directory: "/etc/quloud", bytes: Array(text.utf8)), paths: paths)
    }

    @Test func hooksAreReadWithTheirDefaults() throws {
        let notifies = try read(
            """
            [[notify]]
            mail = "ada@example.org"
            [[backup]]
            name = "a"
            paths = ["/a"]
            [[notify]]
            name = "phone"
            ntfy = "https://ntfy.sh/x"
            on = ["loss", "backup_failed"]
            secret_file = "token"
            """
        ).notifies
        #expect(notifies.map(\.title) == ["mail", "phone"])
        #expect(
            notifies[0].on == ["attention", "loss", "recovered", "room_waits"]
                && notifies[1].on == ["loss", "backup_failed"])
        #expect(notifies[1].secretFile == "/etc/quloud/token")
    }

    @Test(arguments: [
        ("[[notify]]\nname = \"a\"", "needs one of command, mail"),
        ("[[notify]]\nmail = \"a\"\ncommand = \"b\"", "cannot be combined"),
        ("[[notify]]\nmail = \"a\"\n[[notify]]\nmail = \"b\"", "give each a unique name"),
        ("[[notify]]\nmail = \"a\"\non = [\"backup_faild\"]", "did you mean \"backup_failed\""),
        ("[[notify]]\nwebhook = \"hooks.example\"", "is neither a URL"),
        ("[[notify]]\nmail = \"a\\nBcc: all\"", "is not a mail address"),
        ("[[notify]]\nmail = \"Ada ada@example.org\"", "is not a mail address"),
        ("[[notify]]\ngotify = \"https://a\"", "requires a token"),
        ("[notify]\nmail = \"a\"", "in double brackets"),
        ("[[notify]]\nmial = \"a\"", "did you mean \"mail\""),
    ])
    func whatIsWrongIsSaid(_ text: String, _ complaint: String) {
        let error = #expect(throws: ConfigurationError.self) { try read(text) }
        #expect("\(error.map { "\($0.problems)" } ?? "")".contains(complaint), "\(String(describing: error))")
    }
}
