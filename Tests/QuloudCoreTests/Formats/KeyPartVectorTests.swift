import QuloudCrypto
import Testing

/// Parts that another implementation made (`Tests/Interop/keyparts.py`).
@Suite struct KeyPartVectorTests {
    @Test(arguments: [[1, 2], [3, 1], [2, 3]])
    func theyGiveTheRoot(numbers: [Int]) throws {
        let values = VectorFile.values(of: try VectorFile.read("key-parts.txt"))
        let parts = try numbers.map { number in
            try KeyPart(words: try #require(values["part_\(number)"]).split(separator: " ").map(String.init))
        }
        #expect(parts.map(\.number) == numbers)
        #expect(Hex.encode(try KeyPart.join(parts).withUnsafeBytes(Array.init)) == values["root"])
    }
}
