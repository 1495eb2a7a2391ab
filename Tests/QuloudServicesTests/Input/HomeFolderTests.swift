import QuloudServices
import Testing

@Suite struct HomeFolderTests {
    @Test(arguments: [
        ("/home/ada", "~/restored", "/home/ada/restored"), ("/home/ada", "~", "/home/ada"), ("/", "~/x", "/x"),
        ("/home/ada", "~ben/x", "~ben/x"), ("/home/ada", "./~/x", "./~/x"), ("", "~/x", "~/x"),
    ])
    func aPathMayStartAtHome(home: String, typed: String, expanded: String) {
        #expect(HomeFolder(home).expanding(path: Array(typed.utf8)) == Array(expanded.utf8))
    }

    @Test(arguments: [("~/x", "/home/ada/x"), ("!~/x/*", "!/home/ada/x/*"), ("~", "~"), ("~/", "~/"), ("~$*", "~$*")])
    func aPatternMayStartAtHome(typed: String, expanded: String) {
        #expect(HomeFolder("/home/ada").expanding(pattern: Array(typed.utf8)) == Array(expanded.utf8))
    }
}
