import QuloudCore
import QuloudOwner

package struct CustodyReport: Codable, Sendable, Equatable {
    package struct Chain: Codable, Sendable, Equatable {
        package var name: String
        /// Where the hashes are, counted from 1.
        package var first: Int
        package var count: Int
        package var of: Int
    }

    package var entries: UInt64
    package var root: String
    /// As programs that check logs take it.
    package var checkpoint: String
    /// What is not as it was written.
    package var damage: [String]
    package var chain: Chain?

    init(_ result: VerifyCustody.Result) {
        entries = result.book.log.size
        root = result.book.log.rootName
        checkpoint = String(decoding: result.book.checkpoint, as: UTF8.self)
        damage = result.places.map(\.description)
    }
}
