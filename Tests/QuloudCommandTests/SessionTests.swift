import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import Testing

@testable import QuloudPresentation
@testable import quloud

@Suite struct SessionTests {
    private func session(
        _ options: GlobalOptions = GlobalOptions(), isRoot: Bool = false, environment: [String: String] = [:]
    ) -> Session {
        // Folders that do not exist.
        let paths = ConfigurationPaths(home: "/nowhere/home", workingDirectory: "/nowhere/here", isOfMachine: isRoot)
        return Session(
            Output(options) { _ in
            } error: { _ in
            }, environment: environment, paths: paths, workingDirectory: "/nowhere/here")
    }

    @Test(arguments: [
        ("/a", "/a"), ("a", "/nowhere/here/a"), ("./a/./b/", "/nowhere/here/a/b"), (".", "/nowhere/here"),
        ("../x", "/nowhere/here/../x"), ("/", "/"), ("//a//b", "/a/b"),
    ])
    func pathsStartAtTheWorkingDirectory(path: String, absolute: String) {
        #expect(session().absolute(RawText(path)) == RawText(absolute))
    }

    @Test(arguments: [
        ("~", "/nowhere/home"), ("~/", "/nowhere/home"), ("~/restored", "/nowhere/home/restored"),
        ("./~/a", "/nowhere/here/~/a"), ("~ben/a", "/nowhere/here/~ben/a"), ("/a/~/b", "/a/~/b"),
    ])
    func aLeadingTildeIsTheHomeFolder(path: String, absolute: String) {
        #expect(session().absolute(RawText(path)) == RawText(absolute))
    }

    @Test(arguments: [
        ("~/x", "/nowhere/home/x"), ("!~/x", "!/nowhere/home/x"), ("~", "~"), ("~/", "~/"), ("*~", "*~"),
        ("~$*.docx", "~$*.docx"), ("a/b", "a/b"),
    ])
    func patternsExpandOnlyALeadingHomeFolder(pattern: String, expanded: String) {
        #expect(session().expanded(RawText(pattern)) == RawText(expanded))
    }

    private static let settings: [(String, [String], String)] = [
        ("capacity", ["500", "GB"], #""500 GB""#), ("owner.quorum", ["2"], "2"), ("Holder.Enabled", ["no"], "false"),
        ("blob-dir", ["~/blobs"], #""/nowhere/home/blobs""#), ("blob_dir", ["blobs"], #""/nowhere/here/blobs""#),
        ("excludes", ["~/x", "a,b"], #"["/nowhere/home/x", "a,b"]"#), ("up", ["20", "Mbps"], #"["20 Mbps"]"#),
        ("up", ["08:00-18:00 2 Mbit/s", "20 Mbit/s"], #"["08:00-18:00 2 Mbit/s", "20 Mbit/s"]"#),
    ]

    @Test(arguments: settings) func typedValuesBecomeTOML(name: String, words: [String], toml: String) throws {
        let key = try ConfigurationKey.find(name, among: ConfigurationKey.all)
        #expect(try session().toml(words, for: key) == toml)
    }

    @Test func aKeyOfSeveralSectionsNeedsItsSection() {
        let failure = #expect(throws: Failure.self) {
            try ConfigurationKey.find("enabled", among: ConfigurationKey.all)
        }
        #expect(failure?.hint?.contains("holder.enabled") == true)
    }

    @Test func aNamedConfigurationThatIsMissingMeansNoNode() {
        let session = session(GlobalOptions(config: "n.toml"))
        let failure = #expect(throws: Failure.self) { try session.existingNode() }
        #expect(failure?.kind == .notFound)
        #expect(failure?.messages == ["the configuration file /nowhere/here/n.toml does not exist"])
        #expect(failure?.hint?.contains("quloud init --config /nowhere/here/n.toml") == true)
    }

    @Test func aNewNodeIsMadeWhereItIsNamedOrInTheUsualPlace() throws {
        func file(_ session: Session) throws -> String { try session.newNode(overriding: [], replacing: false).file }
        #expect(try file(session()) == "/nowhere/home/.config/quloud/node.toml")
        #expect(try file(session(isRoot: true)) == "/etc/quloud/node.toml")
        #expect(try file(session(GlobalOptions(config: "x.toml"))) == "/nowhere/here/x.toml")
        #expect(try file(session(environment: ["QULOUD_CONFIG": "/c.toml"])) == "/c.toml")
    }

    @Test func overridesReachTheConfigurationOfANewNode() throws {
        let quorum = ConfigurationOverride(key: "owner.quorum", value: "2", flag: "--quorum")
        let session = session(GlobalOptions(config: "x.toml"))
        #expect(try session.newNode(overriding: [quorum], replacing: true).configuration.owner.quorum == 2)
        #expect(try session.nodeToBe(overriding: [quorum]).configuration.owner.quorum == 2)
    }

    @Test func commandsToTypeNameTheConfigurationWhenItIsNotFoundByItself() {
        #expect(session().flag(for: "/c.toml") == " --config /c.toml")
        #expect(session(environment: ["QULOUD_CONFIG": "/c.toml"]).flag(for: "/c.toml") == "")
    }

    @Test func aNewOwnerSeesWordsAndWhatToDoNext() {
        let node = NewNode(configuration: "/c", dataDirectory: "/d", words: ["zoo", "able"])
        let text = node.text(flag: " --config /c", start: "quloud node --config /c")
        #expect(text.hasPrefix("configuration   /c\ndata directory  /d\n\nYour recovery phrase:\n\n   1. zoo   "))
        #expect(text.contains("the phrase is the only way to restore your backups"))
        #expect(
            text.hasSuffix(
                """

                Next:
                  quloud node --config /c                    start the node
                  quloud stores add NAME FOLDER --config /c  use a disk, or invite a friend
                  quloud sets add NAME FOLDER --config /c    back up a folder every day

                """))
        let holder = NewNode(configuration: "/c", dataDirectory: "/d", words: nil)
        #expect(
            holder.text(flag: "", start: "quloud node")
                == "configuration   /c\ndata directory  /d\n\nNext:\n  quloud node  start the node\n")
    }
}
