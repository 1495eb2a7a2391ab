import Testing

@testable import QuloudCrypto

@Suite struct KeyPartTests {
    /// From FIPS 197, sections 4.2 and 4.2.1.
    @Test func theFieldIsThatOfAES() {
        #expect(SecretSharing.multiply(0x57, 0x83) == 0xc1)
        #expect(SecretSharing.multiply(0x57, 0x13) == 0xfe)
        #expect((1...UInt8.max).allSatisfy { SecretSharing.multiply($0, SecretSharing.inverse($0)) == 1 })
    }

    @Test(arguments: [(2, 2), (2, 3), (3, 5), (5, 8), (15, 15)])
    func anyPartsThatAreEnoughGiveTheSecret(needed: Int, total: Int) throws {
        let secret = SecretBytes(random: 32)
        let words = try KeyPart.split(secret, needed: needed, total: total).map(\.words)
        #expect(Set(words).count == total && words.allSatisfy { $0.count == KeyPart.wordCount })
        for _ in 0..<20 {
            let some = try words.shuffled().prefix(needed).map { try KeyPart(words: $0) }
            #expect(try KeyPart.join(some).constantTimeEquals(secret))
            #expect(throws: KeyPartError.tooFew(missing: 1)) { try KeyPart.join(Array(some.dropLast())) }
        }
    }

    /// One share more or less decides: with any others of the same number, fewer fit every secret.
    @Test func fewerPartsFitAnySecret() {
        let (one, other) = (SecretBytes(copying: [7]), SecretBytes(copying: [200]))
        var seen = (Set<UInt8>(), Set<UInt8>())
        for _ in 0..<5000 {
            SecretSharing.split(one, needed: 2, total: 2)[0].withUnsafeBytes { _ = seen.0.insert($0[0]) }
            SecretSharing.split(other, needed: 2, total: 2)[0].withUnsafeBytes { _ = seen.1.insert($0[0]) }
        }
        #expect(seen.0.count == 256 && seen.1.count == 256)
    }

    @Test func partsThatDoNotBelongTogetherAreToldApart() throws {
        let secret = SecretBytes(random: 32)
        let (parts, others) = (
            try KeyPart.split(secret, needed: 2, total: 3), try KeyPart.split(secret, needed: 2, total: 3)
        )
        #expect(throws: KeyPartError.repeated(number: 2)) { try KeyPart.join([parts[1], parts[1]]) }
        #expect(throws: KeyPartError.foreign(number: 3)) { try KeyPart.join([parts[0], others[2]]) }
    }

    @Test func whatIsWrongWithWordsIsSaid() throws {
        let words = try KeyPart.split(SecretBytes(random: 32), needed: 2, total: 2)[0].words
        #expect(throws: KeyPartError.wrongCount(29)) { try KeyPart(words: Array(words.dropLast())) }
        #expect(throws: KeyPartError.unknownWord(position: 4, nearest: ["abandon", "random"])) {
            try KeyPart(words: words[..<3] + ["abandom"] + words[4...])
        }
        var missed = 0
        for position in words.indices {
            var wrong = words
            wrong[position] = wrong[position] == "zoo" ? "zone" : "zoo"
            do {
                _ = try KeyPart(words: wrong)
                missed += 1
            } catch { #expect(error == .wrongChecksum) }
        }
        // One in 262,144 goes unnoticed here, and is caught when parts are joined.
        #expect(missed <= 1)
        #expect(try KeyPart(words: words.map { $0.uppercased() }).number == 1)
    }
}
