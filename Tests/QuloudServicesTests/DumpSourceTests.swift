import QuloudServices
import Testing

@Suite struct DumpSourceTests {
    @Test(arguments: [
        ("postgresql://quloud@/shop", "postgresql://quloud@:5432", "postgresql-local/shop.sql"),
        ("mariadb://a.b@DB.example:3307/wiki_1", "mariadb://a.b@db.example:3307", "mariadb-db.example-3307/wiki_1.sql"),
        ("postgresql://u@[::1]/x", "postgresql://u@::1:5432", "postgresql-..1/x.sql"),
    ])
    func aURLNamesOneLoginAndOneFile(url: String, login: String, path: String) throws {
        let source = try DumpSource(url)
        #expect(source.login == login && source.path == "/srv/quloud-dumps/\(path)")
    }

    @Test(arguments: [
        (["ALL PRIVILEGES ON *.*"], true), (["USAGE ON *.*", "ALL PRIVILEGES ON `my\\\\_shop`.*"], true),
        (["SELECT, SHOW VIEW, TRIGGER ON *.*"], true), (["SELECT ON `mysql`.`proc`", "TRIGGER ON `my_shop`.*"], true),
        (["SELECT ON `my_shop`.*", "ALL PRIVILEGES ON `other`.*"], false),
        (["SELECT ON *.*", "TRIGGER ON `other`.*"], false), (["SELECT ON `mysql`.`db`", "TRIGGER ON *.*"], false),
        (["SELECT ON *.*", "ALL PRIVILEGES ON `my_shop`.`orders`"], false),
    ])
    func onlyRightsOnTheDumpedDatabaseCount(grants: [String], areEnough: Bool) {
        let output = grants.map { "GRANT \($0) TO `u`@`h`\n" }.joined()
        #expect(MariaDBGrants(output).showAll(of: "my_shop") == areEnough)
    }

    /// The dump programs would take these for options, connection strings or paths.
    @Test(arguments: [
        "postgresql://u@h/host=other", "postgresql://u@h/--file=x", "postgresql://-u@h/x", "postgresql://u@-h/x",
        "postgresql://u@h/x?host=other", "postgresql://u@h/a b", "postgresql://u@h/..", "postgresql://u@h/a/b",
        "postgresql://u@a,b/x", "postgresql://u@%2Ftmp/x", "postgresql://u:secret@h/x", "postgresql://h/x",
        "postgresql://u@h:0/x", "postgresql://u@h:65536/x", "postgresql://u@h/", "sqlite://u@h/x", "",
        "mariadb://u@h/x\n",
    ])
    func anythingButPlainWordsIsRefused(url: String) {
        #expect(throws: (any Error).self) { try DumpSource(url) }
    }

    @Test(arguments: ["secret", "se@cret", "se/c#ret"])
    func aPasswordInTheURLLeadsToTheCommandThatSavesIt(password: String) {
        let problem = #expect(throws: InputProblem.self) { try DumpSource("postgresql://u:\(password)@h:5432/x") }
        #expect(problem?.complaint.contains("quloud sets password") == true)
    }
}
