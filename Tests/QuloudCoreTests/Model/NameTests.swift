import QuloudCore
import Testing

@Suite struct NameTests {
    @Test(arguments: ["photos", "Ben NAS", "My Documents", "Bücher 2026"])
    func aNameMayHaveInnerSpaces(name: String) { #expect(SnapshotNotes.complaint(aboutName: name) == nil) }

    @Test(arguments: ["", " ", " a", "a ", "a\tb", "a\nb", "a\u{A0}b", "-a", "a/b", "a@b", "a,b", "latest"])
    func otherNamesAreRefused(name: String) { #expect(SnapshotNotes.complaint(aboutName: name) != nil) }

    @Test(arguments: [
        ("garden", "garden"), ("Ben NAS", "'Ben NAS'"), ("Ben's", #"'Ben'\''s'"#), ("a`b", #"$'a\x60b'"#),
        ("a\u{202E}", #"$'a\xe2\x80\xae'"#),
    ])
    func aHintQuotesANameForTheShell(name: String, word: String) { #expect(Wording.argument(name) == word) }
}
