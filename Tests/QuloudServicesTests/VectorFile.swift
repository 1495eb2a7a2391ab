import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudTestKit

func readVectors(_ name: String) throws -> [String: [UInt8]] {
    let text = try String(contentsOfFile: Checkout.path("Tests/QuloudCoreTests/Vectors/" + name), encoding: .utf8)
    var vectors: [String: [UInt8]] = [:]
    for line in text.split(separator: "\n") where line.first != "#" {
        let words = line.split(separator: " ")
        vectors[String(words[0])] = Hex.decode(String(words[2]))
    }
    return vectors
}
