import QuloudOwner
import Testing

@Suite struct SearchPatternTests {
    private func matches(_ text: String, _ path: String, ignoresCase: Bool = false) -> Bool {
        SearchPattern(Array(text.utf8), ignoresCase: ignoresCase)?.matches(Array(path.utf8)[...]) == true
    }

    @Test(arguments: [
        ("*.JPG", "a/beach.jpg"), ("*.jpg", "a/BEACH.JPG"), ("/Photos/*", "photos/a"), ("[A-C]each*", "beach.jpg"),
        ("B\u{DC}CHER", "bu\u{308}cher"), ("ФОТО*", "фото.png"),
    ])
    func caseIsIgnoredOnlyOnRequest(text: String, path: String) {
        #expect(!matches(text, path))
        #expect(matches(text, path, ignoresCase: true))
    }

    @Test(arguments: [false, true])
    func composedAndDecomposedNamesMatchEachOther(ignoresCase: Bool) {
        let spellings = ["B\u{FC}cher", "Bu\u{308}cher"]
        for typed in spellings {
            for stored in spellings {
                #expect(matches("\(typed)*", "a/\(stored).txt", ignoresCase: ignoresCase))
                #expect(matches("/\(typed)/*", "\(stored)/a", ignoresCase: ignoresCase))
            }
            #expect(!matches(typed, "Bucher", ignoresCase: ignoresCase))
        }
    }

    @Test func caseIsIgnoredInNamesThatAreNotUTF8() {
        let name: [UInt8] = [0xff] + Array(".JPG".utf8)
        let isFound = SearchPattern(Array("*.jpg".utf8), ignoresCase: true)?.matches(name[...])
        #expect(isFound == true)
    }
}
