import QuloudCore
import QuloudTestKit
import Testing

@Suite struct TextFileTests {
    private func utf16(_ text: String, isLittleEndian: Bool) -> [UInt8] {
        text.utf16.flatMap { unit -> [UInt8] in
            let (high, low) = (UInt8(unit >> 8), UInt8(unit & 0xff))
            return isLittleEndian ? [low, high] : [high, low]
        }
    }

    private func encodings(of text: String) -> [[UInt8]] {
        // Without a byte order mark, UTF-16 is only recognisable in Latin script.
        let isLatin = text.utf16.allSatisfy { $0 < 0x100 }
        let wide = isLatin ? ["\u{FEFF}" + text, text] : ["\u{FEFF}" + text]
        var all: [[UInt8]] = [Array(text.utf8), Array("\u{FEFF}\(text)".utf8)]
        for text in wide { all += [utf16(text, isLittleEndian: true), utf16(text, isLittleEndian: false)] }
        return all
    }

    @Test(arguments: ["abz/*. #üß", "ab/ ü写真😀"], ["\n", "\r\n", "\r"])
    func everyEncodingAndLineEndGivesTheSameLines(alphabet: String, end: String) {
        let (entropy, letters) = (SeededEntropy(seed: 1), Array(alphabet))
        func line() -> String {
            let drawn: [Character] = (0..<entropy.int(in: 0..<9)).map { _ in letters[entropy.int(in: 0..<letters.count)]
            }
            return String(drawn)
        }
        for round in 0..<100 {
            let lines = (0..<entropy.int(in: 0..<6)).map { _ in line() }
            let expected: [[UInt8]] = lines.filter { !$0.isEmpty }.map { Array($0.utf8) }
            for bytes in encodings(of: lines.joined(separator: end) + (round.isMultiple(of: 2) ? end : "")) {
                #expect(TextFile.lines(bytes) == expected)
                #expect(TextFile.lines(bytes, arePaths: true) == expected)
            }
        }
    }

    @Test func aSecretLosesOnlyTheSpaceAroundIt() {
        for bytes in encodings(of: " open sesame\r\n") { #expect(TextFile.secret(bytes) == "open sesame") }
    }

    @Test func aPathMayEndInACarriageReturn() {
        let bytes = Array("Icon\r\nnotes\n".utf8)
        #expect(TextFile.lines(bytes, arePaths: true)?.first == Array("Icon\r".utf8))
        #expect(TextFile.lines(bytes)?.first == Array("Icon".utf8))
    }

    @Test func bytesThatAreNotUTF8PassUnchanged() {
        let name: [UInt8] = [0x42, 0xfc, 0x72]
        #expect(TextFile.lines(name + [0x0a]) == [name])
    }

    @Test func aListWithNULsIsNoText() { #expect(TextFile.lines(Array("/etc\0/home/ada1\0".utf8)) == nil) }
}
